/** Shows a message, an operation or any other value as a table of its fields. */
import type { VNode } from 'preact';

/** A nested object or list with more members than this starts collapsed. */
const MAX_OPEN_MEMBERS = 12;
/** A list of objects gets one column per field if it has at most this many different fields. */
const MAX_COLUMNS = 4;
/** A longer string starts collapsed. */
const MAX_OPEN_LENGTH = 400;

interface Props {
  readonly value: unknown;
  /** Replaces the names of nodes and values in a string with display names. Default: none. */
  readonly named?: ((text: string) => string) | undefined;
}

/**
 * Renders an object with one row per field. A list of similar objects, such as log entries, gets
 * one row per item and one column per field.
 */
export function FieldTable({ value, named = (text) => text }: Props): VNode {
  if (!isObject(value)) return <Scalar value={value} named={named} />;
  const members = Object.entries(value);
  if (members.length === 0) return <span class="dim">empty</span>;
  const columns = columnsOf(value);
  if (columns !== undefined) return <ItemTable value={value} columns={columns} named={named} />;
  return (
    <table class="field-table">
      <tbody>
        {members.map(([name, member]) => (
          <tr key={name}>
            <th scope="row">{named(name)}</th>
            <td>
              <Cell value={member} named={named} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

/** Returns the field names of a list of similar objects, or undefined for any other value. */
function columnsOf(value: object): string[] | undefined {
  if (!Array.isArray(value) || !value.every((item) => isObject(item) && !Array.isArray(item))) {
    return undefined;
  }
  const columns = [...new Set(value.flatMap((item: object) => Object.keys(item)))];
  return columns.length > 0 && columns.length <= MAX_COLUMNS ? columns : undefined;
}

function ItemTable({ value, columns, named }: Props & { readonly columns: string[] }): VNode {
  return (
    <table class="field-table of-items">
      <thead>
        <tr>
          {columns.map((name) => (
            <th key={name} scope="col">
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {(value as Record<string, unknown>[]).map((item, i) => (
          <tr key={i}>
            {columns.map((name) => (
              <td key={name}>{name in item && <Cell value={item[name]} named={named} />}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}

function Cell({ value, named }: Props): VNode {
  if (!isObject(value)) return <Scalar value={value} named={named} />;
  const members = Object.values(value);
  const isList = Array.isArray(value);
  if (members.length > MAX_OPEN_MEMBERS) {
    return (
      <details>
        <summary class="dim">{`${members.length} ${isList ? 'items' : 'fields'}`}</summary>
        <FieldTable value={value} named={named} />
      </details>
    );
  }
  if (!isList || members.length === 0 || members.some(isObject)) {
    return <FieldTable value={value} named={named} />;
  }
  return (
    <>
      {members.map((member, i) => (
        <span key={i}>
          {i > 0 && ', '}
          <Scalar value={member} named={named} />
        </span>
      ))}
    </>
  );
}

function Scalar({ value, named }: Props): VNode {
  if (typeof value !== 'string') return <span>{String(value)}</span>;
  // The quotes distinguish the string "1" from the number 1, and show spaces at the ends.
  const text = named?.(value) ?? value;
  if (text.length <= MAX_OPEN_LENGTH) return <span class="field-text">{JSON.stringify(text)}</span>;
  return (
    <details>
      <summary class="field-text">{JSON.stringify(text.slice(0, 80))} …</summary>
      <pre class="field-long">{text}</pre>
    </details>
  );
}
