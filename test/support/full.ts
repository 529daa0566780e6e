/** True in `npm run e2e:full`, which runs the combinations that take too long for `npm test` and `.ci/run`. */
export const full = process.env.QUORATE_E2E !== undefined;
