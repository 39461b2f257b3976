// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { apiURL } from "../api/http";
import { clock } from "../model/format";
import { findRow } from "../state/fleet";
import { useAPI } from "../ui/hooks";
import type { Screen } from "./screen";

interface LogRecord {
  time: string;
  data?: string;
  marker?: string;
}

/** Longer silences are shortened to this. */
const MAX_PAUSE_MS = 1500;

function Player({ records, screen }: { records: LogRecord[]; screen: Screen }) {
  const [position, setPosition] = useState(1);
  const [playing, setPlaying] = useState(true);
  const [speed, setSpeed] = useState(4);
  const written = useRef(Infinity);
  const running = playing && position < records.length;

  useLayoutEffect(() => {
    // A terminal cannot undo output, so going back starts over.
    if (position < written.current) {
      screen.clear();
      written.current = 0;
    }
    for (const { time, data = "", marker } of records.slice(written.current, position)) {
      if (marker) screen.mark(time, marker);
      else screen.write(Uint8Array.from(atob(data), (byte) => byte.charCodeAt(0)));
    }
    written.current = position;
    if (!running) return;
    const pause = Date.parse(records[position].time) - Date.parse(records[position - 1].time);
    const timer = setTimeout(() => setPosition(position + 1), Math.min(pause, MAX_PAUSE_MS) / speed);
    return () => clearTimeout(timer);
  }, [position, running, speed]);

  function playOrPause() {
    if (position === records.length) setPosition(1);
    setPlaying(!running);
  }

  const time = clock(records[position - 1].time);
  return (
    <>
      <button onClick={playOrPause}>{running ? "Pause" : "Play"}</button>
      <input
        class="grow"
        type="range"
        aria-label="Position"
        aria-valuetext={time}
        min={1}
        max={records.length}
        value={position}
        onInput={(event) => setPosition(event.currentTarget.valueAsNumber)}
      />
      <time class="mono muted">{time}</time>
      <select aria-label="Speed" value={speed} onChange={(event) => setSpeed(Number(event.currentTarget.value))}>
        {[1, 4, 16].map((factor) => (
          <option value={factor}>{factor}×</option>
        ))}
      </select>
    </>
  );
}

function Recording({ path, screen }: { path: string; screen: Screen }) {
  const { data, error } = useAPI<{ records: LogRecord[] | null }>(`${path}&format=records`);
  if (data?.records?.length) return <Player records={data.records} screen={screen} />;
  return (
    <span class="grow muted" role="status">
      {error ?? (data ? "Nothing was recorded in this time." : "Loading…")}
    </span>
  );
}

/** Plays a console's recording on a screen. */
export function ReplayControls({ uuid, screen }: { uuid: string; screen: Screen }) {
  const [since, setSince] = useState("1h");
  const path = `x/nodes/${uuid}/console/log?since=${since}`;
  return (
    <>
      <select aria-label="Period" value={since} onChange={(event) => setSince(event.currentTarget.value)}>
        {["10m", "1h", "24h"].map((period) => (
          <option value={period}>last {period}</option>
        ))}
      </select>
      <Recording key={path} path={path} screen={screen} />
      <a class="button" href={apiURL(path)} download={`${findRow(uuid)?.name ?? uuid}.log`}>
        Download
      </a>
    </>
  );
}
