import type { VNode } from 'preact';
import { httpMessageAt } from '../model/http-message.ts';
import { FieldTable } from '../parts/field-table.tsx';
import type { RunApp } from './run-app.ts';

interface Props {
  readonly app: RunApp;
  readonly record: number;
}

/** The payload of a trace record. If it is part of an HTTP message, the message is shown parsed. */
export function Payload({ app, record }: Props): VNode | null {
  const { data } = app.model;
  const payload = data.payloadAt(record);
  if (payload === undefined) return null;
  const fields = <FieldTable value={payload} named={(text) => app.named(text)} />;
  // The messages of a program in Go are binary strings.
  if (typeof payload === 'string' && payload.includes('\0')) {
    return (
      <details class="card payload-card">
        <summary class="dim">{payload.length} bytes of binary data</summary>
        {fields}
      </details>
    );
  }
  const http = httpMessageAt(data, record);
  if (http === undefined) return <div class="card payload-card">{fields}</div>;
  const { start, headers, body, segments } = http;
  return (
    <div class="card payload-card http">
      <h3>
        {start} {segments > 1 && <span class="dim">in {segments} segments</span>}
      </h3>
      <table class="field-table">
        <tbody>
          {headers.map(([name, value], i) => (
            <tr key={i}>
              <th scope="row">{name}</th>
              <td class="field-text">{value}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {body !== '' && <h3>Body</h3>}
      {body !== '' && <Body text={body} />}
      <details>
        <summary class="dim">This TCP segment</summary>
        {fields}
      </details>
    </div>
  );
}

function Body({ text }: { readonly text: string }): VNode {
  try {
    return <FieldTable value={JSON.parse(text)} />;
  } catch {
    return <pre class="field-long">{text}</pre>;
  }
}
