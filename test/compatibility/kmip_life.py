"""Drives the KMIP server with PyKMIP, unmodified, as TrueNAS and OpenStack Barbican do.

Usage: kmip_life.py PORT CA CERTIFICATE KEY. Prints one line a step; any surprise is an exception.
"""

import sys

from kmip import enums
from kmip.core.attributes import Name
from kmip.core.factories.attributes import AttributeFactory
from kmip.pie import client, objects
from kmip.pie.exceptions import KmipOperationFailure

port, ca, certificate, key = sys.argv[1:5]
USES = [enums.CryptographicUsageMask.ENCRYPT, enums.CryptographicUsageMask.DECRYPT]


def step(name):
    print(name, flush=True)


def named(text):
    name = Name.create(text, enums.NameType.UNINTERPRETED_TEXT_STRING)
    return AttributeFactory().create_attribute(enums.AttributeType.NAME, name)


for version in ["KMIP_1_0", "KMIP_1_1", "KMIP_1_2", "KMIP_1_3", "KMIP_1_4"]:
    with client.ProxyKmipClient(
        hostname="127.0.0.1",
        port=int(port),
        cert=certificate,
        key=key,
        ca=ca,
        ssl_version="PROTOCOL_TLSv1_2",
        config="none",
        kmip_version=getattr(enums.KMIPVersion, version),
    ) as kmip:
        volume = f"volume-{version}"
        made = kmip.create(enums.CryptographicAlgorithm.AES, 256, name=volume, cryptographic_usage_mask=USES)
        kmip.activate(made)
        assert len(kmip.get(made).value) == 32
        assert kmip.locate(attributes=[named(volume)]) == [made]
        assert "State" in kmip.get_attribute_list(made)
        names = [one.attribute_name.value for one in kmip.get_attributes(made)[1]]
        assert ("Digest" in names) == (version != "KMIP_1_0")
        (_, attributes) = kmip.get_attributes(made, ["State"])
        assert attributes[0].attribute_value.value == enums.State.ACTIVE
        if version not in ("KMIP_1_0", "KMIP_1_1"):
            parameters = {
                "cryptographic_algorithm": enums.CryptographicAlgorithm.AES,
                "block_cipher_mode": enums.BlockCipherMode.CBC,
                "padding_method": enums.PaddingMethod.PKCS5,
            }
            (sealed, iv) = kmip.encrypt(b"a message", made, parameters, b"7" * 16)
            assert kmip.decrypt(sealed, made, parameters, b"7" * 16) == b"a message"
        secret = kmip.register(objects.SecretData(b"a passphrase!", enums.SecretDataType.PASSWORD))
        assert kmip.get(secret).value == b"a passphrase!"
        (public, private) = kmip.create_key_pair(enums.CryptographicAlgorithm.RSA, 2048)
        assert kmip.get(public).value and kmip.get(private).value
        try:
            kmip.destroy(made)
            raise AssertionError("an active key was destroyed")
        except KmipOperationFailure:
            pass
        kmip.revoke(enums.RevocationReasonCode.CESSATION_OF_OPERATION, made)
        kmip.destroy(made)
        step(version)
