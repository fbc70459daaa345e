# notify_socket.py <path>: a socket as systemd's, which asks the kernel for the sender of each message. Prints each as
# `<process number> <message, its lines separated by spaces>`.
import socket
import struct
import sys

receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
receiver.bind("\0" + sys.argv[1][1:] if sys.argv[1].startswith("@") else sys.argv[1])
print("bound", flush=True)
while True:
    message, ancillary, _, _ = receiver.recvmsg(4096, socket.CMSG_SPACE(struct.calcsize("3i")))
    process, _, _ = struct.unpack("3i", ancillary[0][2])
    print(process, message.decode().replace("\n", " "), flush=True)
