import { isUtf8 } from 'node:buffer';
import type { FastifyInstance } from 'fastify';
import { checkJsonLimits, HttpError } from '../../base/index.ts';
import { Decimal, parseJson, toJson } from '../../decoding/index.ts';
import type { Parameter, Parameters } from './messages.ts';

/** Installs a JSON body parser that keeps all digits of numeric query parameters. */
export function readParametersExactly(app: FastifyInstance): void {
  const parse = app.getDefaultJsonParser('error', 'error');
  app.removeContentTypeParser('application/json');
  app.addContentTypeParser('application/json', { parseAs: 'buffer' }, (request, bytes, done) => {
    const text = bytes.toString().replace(/^\ufeff/, '');
    try {
      if (!isUtf8(bytes as Buffer)) throw new HttpError(400, 'the body is not in UTF-8: send JSON in that encoding');
      request.reserveMemory(checkJsonLimits(text));
    } catch (error) {
      return done(error as Error);
    }
    parse(request, text, (error, body) => {
      if (error !== null || typeof body?.parameters !== 'object' || body.parameters === null) return done(error, body);
      done(null, { ...body, parameters: exactParameters((parseJson(text) as typeof body).parameters) });
    });
  });
}

function exactParameters(parameters: object): Parameters {
  if (Array.isArray(parameters)) return parameters.map(parameterOf);
  return Object.fromEntries(Object.entries(parameters).map(([name, value]) => [name, parameterOf(value)]));
}

function parameterOf(value: unknown): Parameter {
  if (value instanceof Decimal) return { digits: value.text };
  return typeof value === 'object' && value !== null ? toJson(value) : (value as Parameter);
}
