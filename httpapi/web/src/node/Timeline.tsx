// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useState } from "preact/hooks";
import { clamp } from "../model/collections";
import { clock, dateTime, duration } from "../model/format";
import { phaseOf, powerLabel, powerStatus, type Status } from "../model/status";
import { describeEvent, labelOf, segments, type TimelineEvent } from "../model/timeline";
import { setParams } from "../state/route";
import { Mark } from "../ui/Mark";

const MINUTE = 60_000;
const DAY = 1440 * MINUTE;
const PRESETS = [10 * MINUTE, 120 * MINUTE, DAY];
const TICKS = [0, 1, 2, 3, 4, 5, 6];

const LANES: { kind: string; title: string; status: (value: string) => Status }[] = [
  { kind: "power", title: "Power", status: powerStatus },
  { kind: "provision", title: "Provision", status: phaseOf },
  { kind: "takeover", title: "Claimed by", status: () => "off" },
];

const explain = (event: TimelineEvent) =>
  [dateTime(event.time), describeEvent(event), event.user, event.request_id].filter(Boolean).join("\n");
const showRequest = (event?: TimelineEvent) => setParams({ tab: "events", request: event?.request_id ?? "" });

/** The last 24 hours as bars, or less for a younger record. The table of events has the same facts for the keyboard. */
export function Timeline({ events, now, current }: { events: TimelineEvent[]; now: number; current: Record<string, string> }) {
  const [zoom, setZoom] = useState<{ length: number; back: number }>();
  const known = events.length ? now - Date.parse(events[0].time) : DAY;
  const { length, back } = zoom ?? { length: clamp(known, MINUTE, DAY), back: 0 };
  const span = { start: now - back - length, end: now - back };
  const percent = (ms: number) => `${(100 * ms) / length}%`;
  const notable = events.filter(
    (event) => (event.failed || event.kind === "maintenance") && Date.parse(event.time) >= span.start && Date.parse(event.time) <= span.end,
  );
  const roomAfter = (n: number) => (notable[n + 1] ? Date.parse(notable[n + 1].time) : span.end) - Date.parse(notable[n].time);

  function onWheel(event: WheelEvent) {
    event.preventDefault();
    const box = (event.currentTarget as Element).querySelector(".lane")!.getBoundingClientRect();
    const fromRight = clamp((box.right - event.clientX) / box.width, 0, 1);
    const next = clamp(length * Math.exp(event.deltaY * 0.003), MINUTE / 6, DAY);
    setZoom({ length: next, back: clamp(back + (length - next) * fromRight, 0, DAY - next) });
  }

  return (
    <section class="timeline" aria-label="Timeline">
      <div class="buttons">
        <h2>{back ? `${duration(length / 1000)} until ${clock(span.end)}` : `Last ${duration(length / 1000)}`}</h2>
        <div class="buttons push">
          {PRESETS.map((preset) => (
            <button key={preset} class="quiet" onClick={() => setZoom({ length: preset, back: 0 })}>
              {duration(preset / 1000)}
            </button>
          ))}
        </div>
      </div>
      <div class="lanes" role="img" aria-label="Power, provision state and conductor over time" onWheel={onWheel}>
        {LANES.map(({ kind, title, status }) => (
          <>
            <span>{title}</span>
            <div class="lane">
              {segments(events, kind, current[kind], span).map(({ value, start, end, event }) => (
                <div
                  class={`segment is-${status(value)}`}
                  style={{ left: percent(start - span.start), width: percent(end - start) }}
                  title={event ? explain(event) : value}
                  onClick={() => showRequest(event)}
                >
                  {(end - start) / length > 0.04 && (kind === "power" ? powerLabel(value) : value)}
                </div>
              ))}
            </div>
          </>
        ))}
        <span>Events</span>
        <div class="lane">
          {notable.map((event, n) => (
            <div
              class="moment clip muted"
              style={{ left: percent(Date.parse(event.time) - span.start), maxWidth: percent(roomAfter(n)) }}
              title={explain(event)}
              onClick={() => showRequest(event)}
            >
              <Mark status={event.failed ? "fault" : "held"} />
              {roomAfter(n) / length > 0.08 && labelOf(event)}
            </div>
          ))}
        </div>
        <div class="ticks mono">
          {TICKS.map((tick) => (
            <span key={tick}>{clock(span.start + (tick * length) / (TICKS.length - 1)).slice(0, length > 30 * MINUTE ? 5 : 8)}</span>
          ))}
        </div>
      </div>
    </section>
  );
}
