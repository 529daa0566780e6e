import { consistentPlaceholders } from '../../facts/anonymize.ts';
import { siteWordReplacer } from '../../facts/site-words.ts';
import { isPlaybookName } from '../../platforms/shipped-playbooks.ts';
import { statusReport } from '../report.ts';
import { parseRecording } from './recording.ts';
import { evidenceIn, fieldsLike, isHostField, mapTexts, type PlacedText, textsIn } from './texts.ts';

/** These fields have words of quorate, etcd or systemd, even if a host happens to have one of them as its name. */
const isFixed = fieldsLike(`
  recordingOf release failure platform steps kind fate form health role role.from state load atBoot deviceStatus signs end
  paths.user continuity authentication code method uses keyType client version installedVersion disk.type unread
  [$]number (values|flags|settings|options).KEY shadowed.(flag|variable)`);

const isOtherHostName = fieldsLike(
  'hostName address [a-z]*[cC]ertificate.names (members|running|nextStart|afterReload).name member_names.ofHost',
);

/** These fields have names that the site has chosen, and that their form does not give away as that of a path does. */
const isOtherName = fieldsLike(`
  cluster.(name|group) etcd_cluster otherClusters (learners_)?overlay role.name inventory login lock.(who|process)
  inputs.[a-z_]+ [uU]ser [gG]roup program (processor|disk).name prefix lastKey mentions.KEY iptables nftables Description
  SupplementaryGroups SyslogIdentifier (Environment=|variable:)[^.]+ [a-z-]+-(token|cn|hostname|names?|id|audiences|prefix)`);

const isSubject = fieldsLike('subject issuer wanted trusted');
const isOfNetwork = fieldsLike('mtus own-addresses routes queues fixed-neighbours');

/** Replaces the names and addresses in the text of a recording. `hosts` are all hosts of the inventory. */
export function anonymizeRecording(text: string, hosts: readonly string[]): string {
  const evidence = evidenceIn(text);
  const texts = textsIn(evidence).filter(placed => !isFixed(placed));
  const replaceHosts = consistentPlaceholders([...hosts, ...texts.flatMap(hostNamesIn)]);
  const replaceWords = siteWordReplacer(texts.flatMap(otherNamesIn).map(replaceHosts));
  const replaced = mapTexts(evidence, placed =>
    isFixed(placed) || /^--[a-z\d-]+$/.test(placed.text) ? placed.text : replaceWords(replaceHosts(placed.text)),
  );
  return withReport(JSON.stringify(replaced));
}

/** The report is made anew, because its sentences have names in every position, and some of them are cut off. */
function withReport(text: string): string {
  const parsed = parseRecording(text);
  if ('why' in parsed) return `${text}\n`;
  const { situation, site, atMs } = parsed.value;
  return `${JSON.stringify({ ...JSON.parse(text), report: statusReport(situation, site, atMs) })}\n`;
}

function hostNamesIn(placed: PlacedText): readonly string[] {
  const { text, field } = placed;
  if (isHostField(placed) || isOtherHostName(placed)) return [text];
  const [first, ...others] = text.split(' ');
  if (field.endsWith('.host-entries')) return others;
  if (field.endsWith('.resolver') && (first === 'search' || first === 'domain'))
    return others.map(domain => `*.${domain}`);
  return text.match(/(?<=https?:\/\/)[\w.-]{1,253}(?=:\d)/g) ?? [];
}

function otherNamesIn(placed: PlacedText): readonly string[] {
  const { text, field } = placed;
  if (isOtherName(placed)) return text.split(',');
  // The ID of a run contains the name of its playbook.
  const playbook = field.endsWith('.playbook') ? text : /\b\d{8}-\d{6}-(\S+)-[\da-f]{4}$/.exec(text)?.[1];
  if (playbook !== undefined) return isPlaybookName(playbook) ? [] : [playbook];
  if (field.endsWith('.traits.KEY')) return text.match(/(?<=^Environment=)(?!ETCD_|GO[A-Z]+$|\w+_PROXY$).+/) ?? [];
  if (isSubject(placed)) return [text, ...(text.match(/(?<==)[^,(]*[^,( ]/g) ?? [])];
  if (isOfNetwork(placed)) return text.match(/(?<= (?:on|dev|table) )\S+/g) ?? [];
  if (field.endsWith('initial-cluster')) return text.match(/(?<=^|,)[^,=]+(?==)/g) ?? [];
  return text.match(/(?<=^owner )[^,]+|(?<=\(\(")[^"]+/g) ?? [];
}
