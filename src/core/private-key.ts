/** Matches a private key in PEM format (RFC 7468), which counts as secret without being declared so. */
export const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;
