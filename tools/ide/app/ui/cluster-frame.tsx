/** Embeds the playground, and runs the student's code for it. */
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  EDITS_PATH,
  type FrameRequest,
  type LocalRequest,
} from '../../../../framework/report/live/protocol.ts';
import { encodeRun, formatAddress } from '../../../viewer/play/address.ts';
import type { Ide } from './ide.ts';
import { listenForShortcuts } from './keyboard.ts';
import { describedRun, referenceOf, type ClusterRequest } from './state.ts';

interface Props {
  readonly ide: Ide;
  readonly request: ClusterRequest;
}

async function addressOf({ state }: Ide, { run, ms }: ClusterRequest): Promise<string> {
  if (run === undefined) return formatAddress({ system: state.unit.system });
  const { plan, result } = describedRun(run);
  const { scenario, seed, digest } = result;
  const spec = { scenario, seed, plan };
  return formatAddress({
    t: String(ms ?? run.report.details!.watchMs),
    run: await encodeRun(spec, digest),
  });
}

export function ClusterFrame({ ide, request }: Props): VNode {
  const frame = useRef<HTMLIFrameElement>(null);
  const [address, setAddress] = useState<string>();
  useEffect(() => {
    void addressOf(ide, request).then(setAddress);
    const { store } = ide;
    // A run starts with its own files, and each new test replaces them.
    const { files, unit } = ide.state;
    let code = request.run?.inputs ?? { files, reference: referenceOf(ide.state, unit) };
    let tested = ide.state.results[unit.id]?.code;
    let onTest = (): void => {};
    const stopListening = store.listen(() => {
      const latest = ide.state.results[unit.id]?.code;
      if (latest === tested || latest === undefined) return;
      code = tested = latest;
      onTest();
    });
    const answer = async ({ path, body }: FrameRequest): Promise<unknown> => {
      if (path === EDITS_PATH)
        return await new Promise((done) => (onTest = () => done(Number(body) + 1)));
      await ide.runs.start();
      return await ide.runs.grader.call('play', code.files, code.reference, body as LocalRequest);
    };
    const onMessage = ({ source, data, ports: [port] }: MessageEvent<FrameRequest>): void => {
      if (source !== frame.current?.contentWindow || port === undefined) return;
      void answer(data)
        .catch((error: unknown) => ({ kind: 'error', message: (error as Error).message }))
        .then((reply) => port.postMessage(reply));
    };
    addEventListener('message', onMessage);
    return () => {
      removeEventListener('message', onMessage);
      stopListening();
    };
  }, [ide, request]);
  return (
    <iframe
      key={address}
      ref={frame}
      class="cluster"
      title="Cluster view"
      onLoad={({ currentTarget }) => listenForShortcuts(() => ide, currentTarget.contentWindow!)}
      src={address && ide.assets.cluster + address}
    />
  );
}
