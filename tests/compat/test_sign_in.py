"""Five clients sign in over TLS with each mechanism, send and read a record, and are refused with a wrong secret.

The user has only the rights of a producer and a reader, so each exchange also shows that the broker got the right name. A
wrong token is well-formed and signed with another key: it is the broker that refuses it, not the issuer.
"""
import unittest

from harness import agents, oidc
from harness.agents import AgentError
from harness.case import Fleet, failed
from harness.records import Record, from_text
from harness.secure import SecureBroker

MECHANISMS = ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER")
USER = "app"
PASSWORD = "pass=word,1"


class SignIn(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.fleet = Fleet(cls.__name__)
        cls.keep = False
        cls.addClassCleanup(lambda: cls().assertEqual(cls.fleet.close(cls.keep), []))
        cls.issuers = {True: oidc.Issuer(cls.fleet.work), False: oidc.Issuer(cls.fleet.work, "forger")}
        for issuer in cls.issuers.values():
            cls.addClassCleanup(issuer.close)
        cls.door = SecureBroker(cls.fleet, cls.issuers[True].broker_settings())
        cls.door.weir("user", "create", USER, stdin=PASSWORD)
        cls.door.weir("acl", "create", USER, "--producer", "--consumer", "--topic", "*", "--group", "*")

    def tearDown(self):
        type(self).keep |= failed(self)

    def java(self, mechanism, right):
        if mechanism != "OAUTHBEARER":
            return {"config": self.door.java(mechanism, username=USER, password=PASSWORD if right else "wrong")}
        return {"config": {
            **self.door.java(mechanism, clientId=USER, clientSecret=oidc.CLIENT_SECRET),
            "sasl.oauthbearer.token.endpoint.url": self.issuers[right].token_url,
            "sasl.login.callback.handler.class": "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler"}}

    def librdkafka(self, mechanism, right):
        config = self.door.librdkafka(mechanism, USER, PASSWORD if right else "wrong")
        if mechanism == "OAUTHBEARER":
            config |= {"sasl.oauthbearer.method": "oidc", "sasl.oauthbearer.token.endpoint.url": self.issuers[right].token_url,
                       "sasl.oauthbearer.client.id": USER, "sasl.oauthbearer.client.secret": oidc.CLIENT_SECRET}
        return {"config": config}

    def other(self, mechanism, right):
        """kafkajs and the Go clients leave it to the program to get a token."""
        password = PASSWORD if right else "wrong"
        return {"security": {"authority": self.door.authority.pem.read_text(), "mechanism": mechanism, "user": USER,
                             "secret": self.issuers[right].sign(USER) if mechanism == "OAUTHBEARER" else password}}

    def first_value(self, agent, topic, **options):
        if agent.name in ("sarama", "franz-go"):
            return from_text(agent.call("first_value", bootstrap=self.door.address, topic=topic, **options)["value"])
        return agent.consume(self.door.address, topic, {0: 1}, **options)[0][0].value

    def check(self, agent, settings, refusal):
        self.addCleanup(agent.close)
        for mechanism in MECHANISMS:
            topic = f"{agent.name}-{mechanism}"
            self.door.weir("topic", "create", topic, "--partitions", "1")
            with self.subTest(mechanism, secret="right"):
                record = Record(topic.encode(), timestamp=1_700_000_000_000)
                agent.produce(self.door.address, topic, [record], **settings(mechanism, True))
                self.assertEqual(self.first_value(agent, topic, **settings(mechanism, True)), record.value)
            with self.subTest(mechanism, secret="wrong"):
                with self.assertRaisesRegex(AgentError, refusal):
                    if agent.name == "python":
                        agent.call("first_error", bootstrap=self.door.address, **settings(mechanism, False))
                    else:
                        self.first_value(agent, topic, **settings(mechanism, False))

    def test_java(self):
        urls = ",".join(issuer.token_url for issuer in self.issuers.values())
        agent = agents.java(self.fleet.work, options=[f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={urls}"])
        self.check(agent, self.java, "^SaslAuthenticationException")

    def test_librdkafka(self):
        self.check(agents.python(self.fleet.work), self.librdkafka, "^_AUTHENTICATION")

    def test_kafkajs(self):
        self.check(agents.node(self.fleet.work), self.other, "SASL .* authentication failed")

    def test_franz_go(self):
        self.check(agents.go(self.fleet.work, "franz-go"), self.other, "SASL_AUTHENTICATION_FAILED")

    def test_sarama(self):
        self.check(agents.go(self.fleet.work, "sarama"), self.other, "SASL Authentication failed")


if __name__ == "__main__":
    unittest.main()
