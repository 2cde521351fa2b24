import type { ComponentChildren, VNode } from 'preact';

/** Explains the shapes, lines and colours of the cluster view, each next to a sample. */
export function Legend(): VNode {
  return (
    <dl class="diagram-legend">
      <Entry text="A server. A heavy outline marks the one in charge, such as a leader.">
        <Body classes="is-plain" x={4} />
        <Body classes="is-strong" x={38} />
      </Entry>
      <Entry text="A client">
        <Body classes="is-plain" rx={7} />
      </Entry>
      <Entry text="A crashed node, and a paused node">
        <Body classes="is-plain status-down" x={4} />
        <Body classes="is-plain status-paused" x={38} />
      </Entry>
      <Entry text="A timer. The arc shrinks, and the node times out when it is gone.">
        <Body classes="is-plain">
          <rect
            class="timer"
            x={17}
            y={1}
            width={34}
            height={34}
            rx={17}
            pathLength={1}
            stroke-dasharray="0.6 1"
          />
        </Body>
      </Entry>
      <Entry text="Equal fills mean the same term, version or owner, as a panel's caption says.">
        <Body classes="is-plain color-0" x={4} />
        <Body classes="is-plain color-5" x={38} />
      </Entry>
      <Entry text="A request or a one-way message">
        <Arrow classes="" />
      </Entry>
      <Entry text="A reply">
        <Arrow classes="reply" />
      </Entry>
      <Entry text="A message that is delayed, or has not arrived yet">
        <Arrow classes="delayed" />
      </Entry>
      <Entry text="A lost message">
        <Arrow classes="reply lost" />
      </Entry>
      <Entry text="A routine message, such as a heartbeat, and its reply">
        {['', 'reply'].map((classes, i) => (
          <g key={classes} class={`message-mark ${classes}`}>
            <circle class="spot" cx={22 + 24 * i} cy={18} r={4.5} />
          </g>
        ))}
      </Entry>
      <Entry text="A network partition. No message crosses it.">
        <rect class="side" width={34} height={36} />
        <g class="wall">
          <path d="M34 0V36" />
        </g>
      </Entry>
      <Entry text="Purple marks what a lesson points at. Red marks a failure.">
        <g class="member">
          <circle class="ring" cx={17} cy={18} r={13} />
          <circle class="ring is-bad" cx={51} cy={18} r={13} />
        </g>
      </Entry>
    </dl>
  );
}

function Entry({
  text,
  children,
}: {
  readonly text: string;
  readonly children: ComponentChildren;
}): VNode {
  return (
    <>
      <dt>
        <svg viewBox="0 0 68 36" role="img" aria-label="Sample">
          {children}
        </svg>
      </dt>
      <dd>{text}</dd>
    </>
  );
}

interface BodyProps {
  readonly classes: string;
  readonly x?: number;
  readonly rx?: number;
  readonly children?: ComponentChildren;
}

function Body({ classes, x = 21, rx = 13, children }: BodyProps): VNode {
  return (
    <g class={`member ${classes}`}>
      <rect class="body" x={x} y={5} width={26} height={26} rx={rx} />
      {children}
    </g>
  );
}

function Arrow({ classes }: { readonly classes: string }): VNode {
  return (
    <g class={`route pinned ${classes}`}>
      <path d="M4 18H56" />
      <path class="head" d="M66 18l-10 -4.5v9Z" />
    </g>
  );
}
