import { accepted, type Setting } from './setting.ts';

/** Kafka's security settings: accepted, but without effect. */
export const acceptedSecuritySettings: readonly Setting[] = [
  ...accepted(
    'Kafka’s setting for Kerberos, the logins of brokers among each other, or Java’s classes and libraries for TLS and OAuth, which this server does not use.',
    `
principal.builder.class class org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder M B -
sasl.client.callback.handler.class class ~ M - -
sasl.kerberos.kinit.cmd string /usr/bin/kinit M B -
sasl.kerberos.min.time.before.relogin long 60000 M B -
sasl.kerberos.principal.to.local.rules list DEFAULT M B -
sasl.kerberos.service.name string ~ M B -
sasl.kerberos.ticket.renew.jitter double 0.05 M B -
sasl.kerberos.ticket.renew.window.factor double 0.8 M B -
sasl.login.callback.handler.class class ~ M - -
sasl.login.class class ~ M - -
sasl.login.connect.timeout.ms int ~ L - -
sasl.login.read.timeout.ms int ~ L - -
sasl.login.refresh.buffer.seconds short 300 M B -
sasl.login.refresh.min.period.seconds short 60 M B -
sasl.login.refresh.window.factor double 0.8 M B -
sasl.login.refresh.window.jitter double 0.05 M B -
sasl.login.retry.backoff.max.ms long 10000 L - -
sasl.login.retry.backoff.ms long 100 L - -
sasl.mechanism.controller.protocol string GSSAPI H - -
sasl.mechanism.inter.broker.protocol string GSSAPI M - -
sasl.oauthbearer.assertion.algorithm string RS256 M - ES256|RS256
sasl.oauthbearer.assertion.claim.aud string ~ M - -
sasl.oauthbearer.assertion.claim.exp.seconds int 300 L - 0..86400
sasl.oauthbearer.assertion.claim.iss string ~ M - -
sasl.oauthbearer.assertion.claim.jti.include boolean false M - -
sasl.oauthbearer.assertion.claim.nbf.seconds int 60 L - 0..3600
sasl.oauthbearer.assertion.claim.sub string ~ M - -
sasl.oauthbearer.assertion.file string ~ M - -
sasl.oauthbearer.assertion.private.key.file string ~ M - -
sasl.oauthbearer.assertion.private.key.passphrase password ~ M - -
sasl.oauthbearer.assertion.template.file string ~ M - -
sasl.oauthbearer.client.credentials.client.id string ~ M - -
sasl.oauthbearer.client.credentials.client.secret password ~ M - -
sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms long 10000 L - -
sasl.oauthbearer.jwks.endpoint.retry.backoff.ms long 100 L - -
sasl.oauthbearer.jwt.retriever.class class org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever M - -
sasl.oauthbearer.jwt.validator.class class org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator M - -
sasl.oauthbearer.scope string ~ M - -
sasl.oauthbearer.scope.claim.name string scope L - -
sasl.oauthbearer.token.endpoint.url string ~ M - -
sasl.server.callback.handler.class class ~ M - -
security.inter.broker.protocol string PLAINTEXT M - PLAINTEXT|SSL|SASL_PLAINTEXT|SASL_SSL
security.providers string ~ L - -
ssl.allow.dn.changes boolean false L - -
ssl.allow.san.changes boolean false L - -
ssl.engine.factory.class class ~ L B -
ssl.keymanager.algorithm string SunX509 M B -
ssl.protocol string TLSv1.3 M B -
ssl.provider string ~ M B -
ssl.secure.random.implementation string ~ L B -
ssl.trustmanager.algorithm string PKIX M B -
`,
  ),
  ...accepted(
    'The content of the file decides: PEM, PKCS#12 or JKS.',
    `
ssl.keystore.type string JKS M B -
ssl.truststore.type string JKS M B -
`,
  ),
];
