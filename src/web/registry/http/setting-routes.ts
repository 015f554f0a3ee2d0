import type { FastifyInstance, FastifyRequest } from 'fastify';
import { errors } from '../errors.ts';
import { removeConfig, removeMode, setConfig, setMode } from '../settings.ts';
import { effectiveConfig, effectiveMode, LEVELS, MODES } from '../state/settings.ts';
import { flag, parameter, queryOf, registryOf, subjectOf } from './requests.ts';
import { describe, text } from './route-schemas.ts';

const TO_GLOBAL = { defaultToGlobal: text('true: answer with what is in force if nothing is set for the subject.') };
const CONFIG_BODY = {
  compatibility: { description: LEVELS.join(', ') },
  compatibilityPolicy: {
    description:
      'STRICT, or LENIENT: optional properties of JSON Schema can be added and removed in any content model.',
  },
  alias: { description: 'Another subject, whose schemas are used for this one.' },
  normalize: { description: 'Whether schemas are stored in their normal form.' },
  compatibilityGroup: { description: 'A property of the metadata; only versions with the same value are compared.' },
};

/** Compatibility levels and modes: of all subjects, of a context, of a subject. */
export function settingRoutes(app: FastifyInstance): void {
  /** null: all subjects. */
  const placeOf = (request: FastifyRequest): string | null =>
    parameter(request, 'subject') === '' && parameter(request, 'context') === '' ? null : subjectOf(request);

  const readConfig = async (request: FastifyRequest) => {
    const subject = placeOf(request);
    const state = await registryOf(request).store.read();
    const own = state.config(subject);
    if (subject === null)
      return { ...own, compatibilityLevel: own?.compatibilityLevel ?? registryOf(request).store.defaultLevel };
    if (flag(queryOf(request), 'defaultToGlobal'))
      return effectiveConfig(state, subject, registryOf(request).store.defaultLevel).config;
    if (own === undefined) throw errors.noCompatibility(subject);
    return own;
  };

  const writeConfig = async (request: FastifyRequest) => {
    const { compatibilityLevel, ...rest } = await setConfig(
      registryOf(request),
      placeOf(request),
      (request.body ?? {}) as Readonly<Record<string, unknown>>,
    );
    return compatibilityLevel === undefined ? rest : { compatibility: compatibilityLevel, ...rest };
  };

  const deleteConfig = async (request: FastifyRequest) => {
    const before = await removeConfig(registryOf(request), placeOf(request));
    const level = before.compatibilityLevel ?? registryOf(request).store.defaultLevel;
    return { ...before, compatibilityLevel: level, compatibility: level };
  };

  const readMode = async (request: FastifyRequest) => {
    const subject = placeOf(request);
    const state = await registryOf(request).store.read();
    if (subject === null) return { mode: state.mode(null) ?? 'READWRITE' };
    if (flag(queryOf(request), 'defaultToGlobal')) return { mode: effectiveMode(state, subject).mode };
    const mode = state.mode(subject);
    if (mode === undefined) throw errors.noMode(subject);
    return { mode };
  };

  const writeMode = async (request: FastifyRequest) => {
    const { mode } = (request.body ?? {}) as { readonly mode?: unknown };
    return { mode: await setMode(registryOf(request), placeOf(request), mode, flag(queryOf(request), 'force')) };
  };

  const deleteMode = async (request: FastifyRequest) => ({
    mode: await removeMode(registryOf(request), placeOf(request)),
  });

  for (const path of ['', '/:subject']) {
    const whose = path === '' ? 'all subjects' : 'a subject';
    const query = path === '' ? {} : TO_GLOBAL;
    app.get(`/config${path}`, describe(`Read the compatibility level of ${whose}`, { query }), readConfig);
    app.put(
      `/config${path}`,
      describe(`Set the compatibility level of ${whose}`, { access: 'program', body: CONFIG_BODY }),
      writeConfig,
    );
    app.delete(
      `/config${path}`,
      describe(`Remove the compatibility level of ${whose}`, { access: 'program' }),
      deleteConfig,
    );
    app.get(`/mode${path}`, describe(`Read the mode of ${whose}`, { query }), readMode);
    app.put(
      `/mode${path}`,
      describe(`Set the mode of ${whose}`, {
        access: 'program',
        query: { force: text('true: allow IMPORT although there are schemas.') },
        body: { mode: { description: MODES.join(', ') } },
      }),
      writeMode,
    );
    app.delete(`/mode${path}`, describe(`Remove the mode of ${whose}`, { access: 'program' }), deleteMode);
  }
}
