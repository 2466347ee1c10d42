"""Signed bearer tokens, for a server with --azure-token-key."""

import base64
import json
import time

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import padding, rsa


def new_signer(public_key_file):
    key = rsa.generate_private_key(65537, 2048)
    public_key_file.write_bytes(key.public_key().public_bytes(serialization.Encoding.PEM,
                                                              serialization.PublicFormat.SubjectPublicKeyInfo))
    return key


def entra_token(key, **more_claims):
    def encoded(raw):
        return base64.urlsafe_b64encode(raw).rstrip(b"=")
    claims = {"aud": "https://storage.azure.com", "exp": int(time.time()) + 3600, **more_claims}
    text = b".".join(encoded(json.dumps(part).encode()) for part in ({"alg": "RS256"}, claims))
    return (text + b"." + encoded(key.sign(text, padding.PKCS1v15(), hashes.SHA256()))).decode()
