"""Each client calls NAME.DOMAIN, and prints its name with "served" or with its error. The argument is DOMAIN."""

import asyncio
import multiprocessing
import smtplib
import ssl
import subprocess
import sys

import aiohttp
import boto3
import botocore.config
import certifi
import httpx
import openai
import pycurl
import requests
import sendgrid
import stripe
import truststore
import urllib3
import uvloop


async def by_aiohttp(host, resolver):
    async with aiohttp.ClientSession(connector=aiohttp.TCPConnector(resolver=resolver())) as session:
        await session.post(f"https://{host}", raise_for_status=True)


async def by_own_transport(host):
    transport = httpx.AsyncHTTPTransport(verify=ssl.create_default_context(cafile=certifi.where()))
    async with httpx.AsyncClient(transport=transport) as client:
        (await client.post(f"https://{host}")).raise_for_status()


def by_requests(host):
    requests.post(f"https://{host}").raise_for_status()


def by_stripe(host):
    stripe.enable_telemetry = False
    client = stripe.StripeClient("sk_test_matrix", base_addresses={"api": f"https://{host}"}, max_network_retries=0)
    client.v1.customers.create({"name": "Ann"})


def by_boto3(host):
    config = botocore.config.Config(retries={"total_max_attempts": 1})
    session = boto3.Session("key", "secret", region_name="eu-west-1")
    client = session.client("s3", endpoint_url=f"https://{host}", config=config)
    client.put_object(Bucket="receipts", Key="first", Body=b"Paid")


def by_openai(host):
    openai.OpenAI(base_url=f"https://{host}", api_key="key", max_retries=0).moderations.create(input="Hello")


def by_pycurl(host):
    curl = pycurl.Curl()
    curl.setopt(pycurl.URL, f"https://{host}")
    curl.setopt(pycurl.POSTFIELDS, "")
    curl.setopt(pycurl.FAILONERROR, True)
    curl.perform_rb()


def by_smtplib(host):
    with smtplib.SMTP(host, 587, "shop.test") as server:
        server.starttls(context=ssl.create_default_context())
        server.login("shop", "secret")
        server.sendmail("shop@shop.test", "ann@shop.test", f"Subject: {host}\n\nHello")


def in_fork(host):
    with multiprocessing.get_context("fork").Pool(1) as pool:
        pool.apply(by_requests, (host,))


def in_child(host, prelude="pass"):
    script = f"{prelude}; import urllib.request; urllib.request.urlopen('https://{host}', b'')"
    child = subprocess.run([sys.executable, "-c", script], env={}, capture_output=True, text=True)
    assert child.returncode == 0, child.stderr[-300:]


CLIENTS = {
    "fork": in_fork,
    "requests": by_requests,
    "urllib3": lambda host: urllib3.request("POST", f"https://{host}", retries=False),
    "httpx": lambda host: httpx.post(f"https://{host}").raise_for_status(),
    "own-transport": lambda host: asyncio.run(by_own_transport(host)),
    "truststore": lambda host: httpx.post(f"https://{host}", verify=truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)),
    "aiohttp": lambda host: asyncio.run(by_aiohttp(host, aiohttp.ThreadedResolver)),
    "aiodns": lambda host: asyncio.run(by_aiohttp(host, aiohttp.AsyncResolver)),
    "uvloop": lambda host: uvloop.run(by_own_transport(host)),
    "stripe": by_stripe,
    "boto3": by_boto3,
    "openai": by_openai,
    "sendgrid": lambda host: sendgrid.SendGridAPIClient("key", host=f"https://{host}").send({"subject": "Hello"}),
    "pycurl": by_pycurl,
    "child": in_child,
    "gevent": lambda host: in_child(host, "import gevent.monkey; gevent.monkey.patch_all()"),
    "eventlet": lambda host: in_child(host, "import eventlet; eventlet.monkey_patch()"),
    "smtplib.mail": by_smtplib,
}

for name, call in CLIENTS.items():
    try:
        call(f"{name}.{sys.argv[1]}")
        print(name, "served", flush=True)
    except Exception as error:
        print(name, repr(str(error)), flush=True)
