import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { packagesIn } from './libraries.ts';
import { nodeSource } from './node.ts';
import { type Release, sha256Of, type Target } from './release.ts';

/** The software bill of materials in the format of CycloneDX: npm's packages, Node, and Debian's libraries. */
export async function billOfMaterials(release: Release, targets: readonly Target[]): Promise<string> {
  const { stdout } = await execa('npm', ['sbom', '--omit=dev', '--sbom-format=cyclonedx'], { cwd: release.root });
  // These differ each time.
  const { serialNumber: _serial, metadata, components, ...bill } = JSON.parse(stdout);
  const { timestamp: _time, ...about } = metadata;
  const added = [...(await packedNodes(release, targets)), ...(await debianPackages(release, targets))];
  return `${JSON.stringify({ ...bill, metadata: about, components: [...components, ...added] }, undefined, 2)}\n`;
}

/** The Node of the .run files and the Debian and RPM packages. The checksum is that of its archive, or of the program. */
async function packedNodes(release: Release, targets: readonly Target[]): Promise<readonly object[]> {
  const sources = await Promise.all(targets.map(target => nodeSource(release, target)));
  return sources.map(({ url, version, sha256 }) => {
    const purl = `pkg:generic/node@${version}${url === undefined ? '' : `?download_url=${encodeURIComponent(url)}`}`;
    const hashes = [{ alg: 'SHA-256', content: sha256 }];
    return { type: 'platform', 'bom-ref': purl, name: 'node', version, purl, hashes };
  });
}

async function debianPackages(release: Release, targets: readonly Target[]): Promise<readonly object[]> {
  const folders = targets.map(target => packagesIn(release, target));
  const paths = await Promise.all(
    folders.map(async folder => (await readdir(folder).catch(() => [])).map(name => join(folder, name))),
  );
  const packages = paths.flat().filter(path => path.endsWith('.deb'));
  return await Promise.all(
    packages.map(async path => {
      const fields = ['Package', 'Version', 'Architecture'];
      const { stdout } = await execa('dpkg-deb', ['--field', path, ...fields]);
      const [name, version, architecture] = fields.map(field => new RegExp(`^${field}: (.*)$`, 'm').exec(stdout)?.[1]);
      const purl = `pkg:deb/debian/${name}@${encodeURIComponent(version ?? '')}?arch=${architecture}`;
      const hashes = [{ alg: 'SHA-256', content: await sha256Of(path) }];
      return { type: 'library', 'bom-ref': purl, name, version, purl, hashes };
    }),
  );
}
