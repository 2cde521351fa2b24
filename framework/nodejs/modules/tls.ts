/** `node:tls` can be imported, but not used. */
import { Duplex } from 'node:stream';
import host from 'node:tls';
import { Socket } from '../network/socket.ts';
import { refuseMissing, rejectUse, simulateModule, unsupported } from '../runtime/unsupported.ts';

/**
 * Some HTTP clients wrap a dummy stream in a TLS socket when they are imported, to get at an
 * internal class. That is allowed, because no connection is involved.
 */
class TLSSocket extends Duplex {
  readonly _handle = { _parentWrap: {} };

  constructor(stream?: unknown) {
    super({ read: unsupported('TLS (tls.TLSSocket)'), write: unsupported('TLS (tls.TLSSocket)') });
    if (stream === undefined || stream instanceof Socket) rejectUse('TLS (tls.TLSSocket)');
  }
}

refuseMissing('tls.TLSSocket', host.TLSSocket.prototype, TLSSocket.prototype);

export const tls: object = simulateModule('tls', host, {
  TLSSocket,
  rootCertificates: [],
  connect: unsupported('TLS (tls.connect)'),
  createServer: unsupported('TLS (tls.createServer)'),
});
