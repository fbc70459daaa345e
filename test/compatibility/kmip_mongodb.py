"""MongoDB's client-side encryption library, as its drivers use it, without a database.

Usage: kmip_mongodb.py PORT CA CERTIFICATE KEY. Prints what it has decrypted, with the master key registered by the client and with one
that the server uses for it.
"""

import socket
import ssl
import sys

import bson
from pymongocrypt.mongocrypt import MongoCryptCallback, MongoCryptOptions
from pymongocrypt.synchronous.explicit_encrypter import ExplicitEncrypter

port, ca, certificate, key = sys.argv[1:5]
endpoint = f"localhost:{port}"
data_keys = []


class Callback(MongoCryptCallback):
    def kms_request(self, asked):
        context = ssl.create_default_context(cafile=ca)
        context.load_cert_chain(certificate, key)
        with (
            socket.create_connection(("127.0.0.1", int(port))) as plain,
            context.wrap_socket(plain, server_hostname="localhost") as secured,
        ):
            secured.sendall(asked.message)
            while asked.bytes_needed > 0:
                asked.feed(secured.recv(asked.bytes_needed))

    def collection_info(self, *_):
        pass

    def mark_command(self, *_):
        pass

    def fetch_keys(self, _):
        yield from data_keys

    def insert_data_key(self, data_key):
        data_keys.append(bytes(data_key))
        return bson.decode(bytes(data_key))["_id"]

    def bson_encode(self, document):
        return bson.encode(document)

    def close(self):
        pass


def encrypter():
    return ExplicitEncrypter(Callback(), MongoCryptOptions({"kmip": {"endpoint": endpoint}}))


for more in ({}, {"delegated": True}):
    data_keys.clear()
    master_key = {"provider": "kmip", "endpoint": endpoint, **more}
    key_id = encrypter().create_data_key("kmip", master_key=master_key)
    algorithm = "AEAD_AES_256_CBC_HMAC_SHA_512-Random"
    sealed = encrypter().encrypt(bson.encode({"v": "a patient"}), algorithm, key_id=bytes(key_id))
    print(bson.decode(bytes(encrypter().decrypt(bytes(sealed))))["v"], flush=True)
