// Records all that cmsh answers, so that a report can be replayed through the parsers without the site.

import type { Connection } from '../core/transport.ts';
import { scriptsInBatch, splitOutput } from '../platforms/bcm/client/batch.ts';
import { deviceStatusesQuery } from '../platforms/bcm/devices.ts';
import type { CmshOutput } from '../platforms/bcm/output.ts';

export interface Exchange extends CmshOutput {
  /** The commands of one cmsh process, one per line. */
  readonly script: string;
}

/** Each exchange is one line of the report: this prefix, and an `Exchange` in JSON. */
export const EXCHANGE_PREFIX = 'cmsh: ';

export class Transcript {
  readonly #exchanges = new Map<string, Exchange>();

  /** Returns a connection that works like `connection`, and records the runs of cmsh. */
  recording(connection: Connection): Connection {
    return {
      execute: async job => {
        const out = await connection.execute(job);
        const exchange = { script: job.input ?? '', code: out.code, stdout: out.stdout, stderr: out.stderr };
        if (/(^|\/)cmsh$/.test(job.argv[0] ?? ''))
          for (const one of separately(exchange)) this.#exchanges.set(JSON.stringify(one), one);
        return out;
      },
      readFile: (path, signal) => connection.readFile(path, signal),
      writeFile: (path, bytes, mode, signal) => connection.writeFile(path, bytes, mode, signal),
      close: options => connection.close(options),
    };
  }

  get exchanges(): readonly Exchange[] {
    return [...this.#exchanges.values()];
  }

  /** The devices whose status cmsh has shown. Unlike the inventory, they include switches and the like. */
  get deviceNames(): readonly string[] {
    return this.exchanges.flatMap(({ stdout }) => [...(deviceStatusesQuery.parse(stdout)?.keys() ?? [])]);
  }

  /** Formats the last chapter of the report. `disguise` is applied to every text. */
  format(disguise: (text: string) => string): string {
    const lines = this.exchanges.map(({ script, code, stdout, stderr }) => {
      const exchange: Exchange = { script: disguise(script), code, stdout: disguise(stdout), stderr: disguise(stderr) };
      return `${EXCHANGE_PREFIX}${JSON.stringify(exchange)}\n`;
    });
    return `\nThe whole answers of cmsh\n${lines.join('')}`;
  }
}

/** Splits a batch, because the names to disguise are found by their query. A failed one is repeated query by query. */
function separately(exchange: Exchange): readonly Exchange[] {
  const scripts = scriptsInBatch(exchange.script);
  if (!scripts) return [exchange];
  return (splitOutput(exchange, scripts.length) ?? []).map((out, index) => ({ script: scripts[index] ?? '', ...out }));
}
