import { Ajv, type ErrorObject, type ValidateFunction } from 'ajv';
import { HttpError } from '../../base/index.ts';

interface Part {
  readonly schema: unknown;
  readonly httpPart?: string;
}
type Checked = { readonly value: unknown } | { readonly error: Error };

const PLACES: Readonly<Record<string, string>> = {
  params: 'the path',
  querystring: 'the query',
  body: 'the body',
  headers: 'the headers',
};

/**
 * Checks requests against the schemas of their routes. A schema is compiled for the first request that needs it:
 * compiling all of them would take most of the process's start.
 */
export function makeValidators(): (part: Part) => (data: unknown) => Checked {
  let ajv: Ajv | undefined;
  return ({ schema, httpPart = 'body' }) => {
    let validate: ValidateFunction | undefined;
    return (data: unknown) => {
      ajv ??= new Ajv({
        // Numbers come as text in queries, and a single value where there could be several.
        coerceTypes: 'array',
        useDefaults: true,
        // Schemas contain what is only for /openapi.json.
        strict: false,
        validateFormats: false,
        validateSchema: false,
        meta: false,
      });
      validate ??= ajv.compile(schema as object);
      if (validate(data)) return { value: data };
      return { error: new HttpError(400, sentence(validate.errors![0]!, PLACES[httpPart] ?? httpPart)) };
    };
  };
}

/** `limit in the query must be integer`. */
function sentence({ instancePath, message, params }: ErrorObject, place: string): string {
  const name = instancePath.slice(1).replaceAll('/', '.');
  const { allowedValues, additionalProperty } = params as { allowedValues?: unknown[]; additionalProperty?: string };
  const named = allowedValues?.map(String).join(', ') ?? additionalProperty;
  const choices = named === undefined ? '' : `: ${named}`;
  return `${name === '' ? '' : `${name} in `}${place} ${message}${choices}`;
}
