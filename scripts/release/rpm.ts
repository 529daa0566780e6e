import { mkdir, readdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { AFTER_INSTALL, BEFORE_REMOVAL, SUMMARY } from './deb.ts';
import { type Release, setTimes, type Target } from './release.ts';
import { makePackageRoot } from './tree.ts';

/** Needs `rpmbuild`, from Debian's package rpm. */
export async function makeRpm(release: Release, target: Target, tree: string): Promise<void> {
  const folder = await makePackageRoot(release, target, tree, 'rpm');
  await setTimes(release, folder);
  const top = join(release.work, target.arch, 'rpmbuild');
  await mkdir(top);
  const spec = join(top, 'quorate.spec');
  await writeFile(spec, specOf(release, folder));
  const settings = {
    _topdir: top,
    _buildhost: 'localhost',
    use_source_date_epoch_as_buildtime: '1',
    // What Node and its libraries need is in the package, and nothing is to be stripped. Older systems unpack gzip too.
    __os_install_post: '%{nil}',
    _build_id_links: 'none',
    _binary_payload: 'w6.gzdio',
  };
  const defines = Object.entries(settings).flatMap(([name, value]) => ['--define', `${name} ${value}`]);
  await execa('rpmbuild', ['-bb', '--target', `${target.machine}-linux`, ...defines, spec], {
    env: { SOURCE_DATE_EPOCH: release.epoch },
  });
  const built = join(top, 'RPMS', target.machine);
  for (const name of await readdir(built)) await rename(join(built, name), join(release.out, name));
}

const specOf = ({ version }: Release, folder: string): string => `Name: quorate
Version: ${version}
Release: 1
Summary: ${SUMMARY}
License: MIT
AutoReqProv: no
Requires: openssh-clients, libstdc++.so.6()(64bit)

%description
${SUMMARY}, with a guard on its quorum.

%install
cp -a ${folder}/. %{buildroot}

%preun
${BEFORE_REMOVAL}

%posttrans
${AFTER_INSTALL}

%files
%defattr(-,root,root)
/usr/lib/quorate
/usr/bin/quorate
/usr/share/*/*/*
`;
