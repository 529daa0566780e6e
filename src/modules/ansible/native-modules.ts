const wholeFile = 'write the whole file with `copy` or `template`';
const packages = '`command: dnf install -y …` (or `apt-get`), with `creates`';

/** The native alternatives to Ansible's modules, keyed by the last part of the module's name. */
export const nativeModules: Readonly<Record<string, string>> = {
  apt: packages,
  assemble: wholeFile,
  blockinfile: wholeFile,
  dnf: packages,
  get_url: '`command: curl -fsSLo FILE URL`, with `creates`',
  ini_file: wholeFile,
  lineinfile: wholeFile,
  package: packages,
  replace: wholeFile,
  synchronize: '`rsync_dir`',
  yum: packages,
};
