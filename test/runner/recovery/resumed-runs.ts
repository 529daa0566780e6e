export const killAt = (type, name) => moment =>
  moment.event?.type === type && name.test(moment.event.where?.name ?? moment.event.name ?? '') ? 'kill' : undefined;
export const changesOf = ({ events }) =>
  events.filter(({ type }) => type === 'changing').map(({ where }) => where.name);
export const nextOf = ({ events }) => events.at(-1).next;
