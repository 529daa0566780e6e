// Preloaded into a quorate of any version, this counts the jobs that it sends to hosts. It is plain JavaScript, because
// stripping types would add to the measured time and memory.
const { writeFileSync } = require('node:fs');
const { Socket } = require('node:net');

/** The request that starts a job (see src/host/transports/driver.sh). */
const RUN_REQUEST = /^run \S+ \d+ /;

let jobs = 0;
const { write } = Socket.prototype;
Socket.prototype.write = function (chunk, ...rest) {
  if (typeof chunk === 'string' && RUN_REQUEST.test(chunk)) jobs += 1;
  return write.call(this, chunk, ...rest);
};
process.once('exit', () => writeFileSync('/root/trial.jobs', String(jobs)));
