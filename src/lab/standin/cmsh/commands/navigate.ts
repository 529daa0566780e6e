import { hasRoles } from '../../state.ts';
import { levelOf, parentOf } from '../location.ts';
import { failure, findRole, notFound, success } from '../session.ts';
import type { CommandDescription } from './command.ts';

export const navigationCommands: readonly CommandDescription[] = [
  {
    names: ['use'],
    usage: 'use <object>',
    summary: 'Enter an object',
    levels: ['mode', 'roles', 'object', 'role'],
    run: (session, words) => {
      const name = words[0]?.text;
      const { mode } = session.location;
      if (name === undefined || mode === undefined) return failure('Usage: use <object>');
      const level = levelOf(session.location);
      if (level === 'mode' || level === 'object') {
        if (session.drafts.find(session.state, mode, name) === undefined) return notFound(mode, name);
        session.location = { mode, object: name };
        return success();
      }
      const { object: objectName } = session.location;
      const object = objectName === undefined ? undefined : session.drafts.find(session.state, mode, objectName);
      if (object === undefined || objectName === undefined) return notFound(mode, objectName ?? '');
      const role = findRole(object, name);
      if (role === undefined) return notFound('role', name);
      session.location = { mode, object: objectName, roles: true, role: role.name };
      return success();
    },
  },
  {
    names: ['roles'],
    usage: 'roles',
    summary: "Enter the object's roles",
    levels: ['object'],
    modes: ['device', 'category', 'configurationoverlay'],
    run: session => {
      const { mode, object } = session.location;
      const device = session.state.objects.device.find(({ name }) => mode === 'device' && name === object);
      if (device && !hasRoles(device)) return failure('Command not found: roles');
      session.location = { ...session.location, roles: true };
      return success();
    },
  },
  {
    names: ['interfaces'],
    usage: 'interfaces',
    summary: "Enter the device's interfaces, which can only be listed",
    levels: ['object'],
    modes: ['device'],
    run: session => {
      session.location = { ...session.location, submode: 'interfaces' };
      return success();
    },
  },
  {
    names: ['services'],
    usage: 'services',
    summary: "Enter the device's services, which can only be reset",
    levels: ['object'],
    modes: ['device'],
    run: session => {
      session.location = { ...session.location, submode: 'services' };
      return success();
    },
  },
  {
    names: ['exit', '..', 'end'],
    usage: 'exit',
    summary: 'One level up; at the main level, leave',
    run: session => {
      if (levelOf(session.location) === 'main') session.ended = true;
      session.location = parentOf(session.location);
      return success();
    },
  },
  {
    names: ['home', '/'],
    usage: 'home',
    summary: 'To the main level',
    run: session => {
      session.location = {};
      return success();
    },
  },
  {
    names: ['quit'],
    usage: 'quit',
    summary: 'Leave; what is not committed is lost',
    run: session => {
      session.ended = true;
      return success();
    },
  },
];
