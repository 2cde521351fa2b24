/** Loads the classes of the host's HTTP client, before any run can replace the globals they use. */
const { Request, Response, Headers, FormData, MessageEvent, CloseEvent, ErrorEvent } = globalThis;

export const fetchClasses: Pick<
  typeof globalThis,
  'Request' | 'Response' | 'Headers' | 'FormData' | 'MessageEvent' | 'CloseEvent' | 'ErrorEvent'
> = { Request, Response, Headers, FormData, MessageEvent, CloseEvent, ErrorEvent };
