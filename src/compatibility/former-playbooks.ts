/**
 * The digests of the playbook files that were shipped with 0.11.0 or later, and have changed since. A user's unedited
 * copy of one still counts as shipped. `test/compatibility/copies.test.ts` names the digests that are missing.
 */
export const formerPlaybookDigests: ReadonlySet<string> = new Set(
  `036611e8bf46 04bb6a6bb0f2 04fafffda504 081c6d7a0f97 0912fec23968 0b7e3e11dd70 0d28c5f512e7 1548f86b224c
  169415a7d1dd 20b6bef173c8 22a32b4f8bd9 22f8a8e6d3e1 23fa12651ba6 2661e482495b 26f3edcec4e2 2b80220feb48
  2ba9be14267f 2d979a31baf7 2e27f2f364b4 2e89297d741d 30d96f32865d 30e2b725f782 322da5187830 369501565802
  3b7aa3709c4b 3bc497a17a34 3eb7142ee907 429150876f8f 47ad04537540 48e8923c8be3 4ac916d377fc 4ade3365ab11
  4d7a85a303ac 4dbe9fd0e644 4fe578377527 546587f37d10 54ec282f26f4 54ef08e91736 59ef85fbca44 5e5a5f8ca34e
  65f43fa10b6c 6832ee5b5c20 69e562036a26 6c1821fccee2 738073d88ff7 74142d4acbd7 7428f9877651 765f2e9f51cd
  76c518b4d8eb 800420b8296a 825206b34e0d 86482da9eb64 8caf7e958369 90e54d328ae6 98e923910d11 a0eabbb13d39
  a5d0aa4f057d a63d67042b3b a68178cd2e15 a6ef4523d14f a788da1798a0 a9b0f8094286 abe3b02873fc b00b45a997a3
  b6b4341bab46 b79fad54aa64 ba2e5e0336b4 c0b606d37462 c14c92ad7239 c25c5d132d57 c87770dba7ea ca3a88071e1e
  cb4cf95712ac cfd4e28fd03a d19c66487479 d303467a5da5 d43f6d365b30 d5b8bd98bea6 d5efd8a01c53 d812a495f22e
  d954af594e9d da301bb526fa dc1dbf131fe7 dd8d31f92cbe df1807ebf1a4 e3d3affe9b6e e7c39aa05a1b e818143cabcf
  ebdc8a1dc08e f2f5ce366f0f f5360c6f4ed4 f5ecee4ec538 f5f1a97fdda5 f7ab26bfc1ad fc3e7f7dd7ad fd4df672772a
  fe231806aeb7 fea6ffc48ba2`.split(/\s+/),
);
