/** Loads the host's classes of the Fetch API, before any run can replace the globals they use. */
const { Request, Response, Headers, FormData } = globalThis;

export const fetchClasses: Pick<
  typeof globalThis,
  'Request' | 'Response' | 'Headers' | 'FormData'
> = { Request, Response, Headers, FormData };
