"""Sends one mail with smtplib: send.py PORT plain|starttls|implicit [CA_FILE]."""

import smtplib
import ssl
import sys
from email.message import EmailMessage

port, mode = int(sys.argv[1]), sys.argv[2]
context = None if mode == "plain" else ssl.create_default_context(cafile=sys.argv[3])
mail = EmailMessage()
mail["From"], mail["To"], mail["Subject"] = "shop@a.test", "ann@b.test", "Grüße " * 20 + "Ann"
mail.set_content("STARTTLS\n.\n")

if mode == "implicit":
    client = smtplib.SMTP_SSL("127.0.0.1", port, "shop.test", context=context)
else:
    client = smtplib.SMTP("127.0.0.1", port, "shop.test")
with client:
    if mode == "starttls":
        client.starttls(context=context)
    client.login("any", "thing")
    client.send_message(mail)
