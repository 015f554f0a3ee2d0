export {
  type AclFields,
  type AclFilter,
  AclPermission,
  type AclRule,
  aclKey,
  isAclHost,
  isValidFilter,
  matchesFilter,
  PatternType,
  principalName,
  problemOf,
} from './acls/acl.ts';
export { AclAuthorizer } from './acls/acl-authorizer.ts';
export { type AccessQuestion, checkAccess, questionProblem } from './acls/acl-check.ts';
export { type AclPolicy, aclPolicy, superUsersOf } from './acls/acl-policy.ts';
export { ACL_PRESETS, type AclPreset, presetAcls, schemasWarning } from './acls/acl-presets.ts';
export { AclSet, UNKNOWN_GROUPS } from './acls/acl-set.ts';
export { hasUnknownAttribute, isEarlierName, mayHaveEarlierName, withRespelled } from './acls/earlier-spelling.ts';
export { entryName, patternName, readAcls } from './acls/stored-acl.ts';
export { hostRefusal, knownHostNames } from './host-names.ts';
export { addressKey } from './ip-network.ts';
export { OIDC_CALLBACK_PATH, type OidcSettings, oidcSettings } from './oidc-settings.ts';
export {
  entitiesOf,
  entityName,
  entityOf,
  type QuotaEntity,
  QuotaKey,
  quotaProblem,
  readEntity,
} from './quotas/quota-entity.ts';
export { AccessTokens } from './sasl/access-tokens.ts';
export { IssuerKeys, type KeySource } from './sasl/issuer-keys.ts';
export { askIssuer } from './sasl/issuer-request.ts';
export { type LoginModule, parseJaas } from './sasl/jaas.ts';
export { jaasPasswordNotice, jaasPasswordNoticeIn } from './sasl/jaas-password.ts';
export { readJaasFile, warnOfUnusedSections } from './sasl/listener-jaas.ts';
export { configuredPasswords, type LoginSettings, loginSettings } from './sasl/login-settings.ts';
export {
  SaslError,
  type SaslExchange,
  type SaslIdentity,
  type SaslMechanism,
  type SaslStep,
  SESSION_MECHANISM,
} from './sasl/mechanism.ts';
export { OAuthBearerExchange } from './sasl/oauth-bearer.ts';
export { PlainExchange } from './sasl/plain.ts';
export {
  isScramPassword,
  madeUpCredential,
  PREPARED_MECHANISM,
  passwordSpellings,
  preparedPassword,
  SCRAM_ITERATIONS_DEFAULT,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  ScramClient,
  type ScramCredential,
  ScramExchange,
  ScramMechanism,
  type ScramName,
  scramCredential,
  scramCredentialLater,
  scramCredentialOf,
} from './sasl/scram.ts';
export { type ScramToken, ScramTokenExchange } from './sasl/scram-tokens.ts';
export { isSignedWith, readStatedAddress, stateAddress } from './sasl/stated-address.ts';
export { readCredential, writeCredential } from './sasl/stored-credential.ts';
export { isSecureFolder, noteBootstrap, secureNode, secureSettings } from './setup/secure-folder.ts';
export { certificateOwner } from './tls/certificate-owner.ts';
export { type CertificateCheck, clientCertificateCheck, ownCertificateRefusal } from './tls/client-certificates.ts';
export { earlierOwner } from './tls/earlier-owner.ts';
export { certificateEndMs, EXPIRY_WARNING_MS } from './tls/expiry.ts';
export { createLoopKey, loopEncryption } from './tls/loop-encryption.ts';
export { type NodeEncryption, nodeEncryption, nodeListener } from './tls/node-encryption.ts';
export { protocolOf } from './tls/port-protocol.ts';
export { setCertificates } from './tls/secure-server.ts';
export { tlsClientOptions, tlsFilesVersion, tlsOptions, type Warn } from './tls/server-options.ts';
export { connectionOptionsOf } from './tls/ssl-settings.ts';
export { StoreError } from './tls/store-error.ts';
export { readKeyStore, readTrustStore } from './tls/stores.ts';
export {
  type DelegationToken,
  isAboutToken,
  isSamePrincipal,
  readToken,
  tokenSecret,
  writeToken,
} from './tokens/delegation-token.ts';
export { type DelegationTokenSettings, delegationTokenSettings } from './tokens/token-settings.ts';
