// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useRef } from "preact/hooks";
import { count, duration } from "../model/format";
import { HEALTH_SHAPES } from "../model/health";
import { STATUS_LABELS } from "../model/status";
import { noteOf } from "../model/table";
import { findRow, roster } from "../state/fleet";
import { useSize } from "../ui/hooks";
import { Mark, PowerState } from "../ui/Mark";
import { gestures } from "./gestures";
import { Painter } from "./painter";
import { band, camera, cursor, hover, panBy, scene, size } from "./view";

function Tooltip() {
  const row = hover.value && findRow(hover.value.row.uuid);
  if (!row) return null;
  const { x, y } = hover.value!.at;
  const side = (flipped: boolean) => (flipped ? "calc(-100% - 14px)" : "14px");
  const translate = `${side(x > size.value.width / 2)} ${side(y > size.value.height / 2)}`;
  return (
    <div class="tooltip" style={{ left: `${x}px`, top: `${y}px`, translate }}>
      <strong class="mono">{row.name}</strong>
      <p>
        <PowerState row={row} /> · {row.provision}
        {row.owner && ` · ${row.owner}`}
      </p>
      {row.health && (
        <p>
          <Mark status={HEALTH_SHAPES[row.health]} />
          health {row.health}
        </p>
      )}
      {row.age !== null && (
        <p class="muted">
          confirmed {duration(row.age)} ago by {row.conductor}
        </p>
      )}
      <p class="muted brief">{noteOf(row)}</p>
    </div>
  );
}

function Band() {
  if (!band.value) return null;
  const [a, b] = band.value;
  return (
    <div
      class="band"
      style={{
        left: `${Math.min(a.x, b.x)}px`,
        top: `${Math.min(a.y, b.y)}px`,
        width: `${Math.abs(a.x - b.x)}px`,
        height: `${Math.abs(a.y - b.y)}px`,
      }}
    />
  );
}

function SpokenCursor() {
  const row = cursor.value && findRow(cursor.value.uuid);
  return (
    <p class="unseen" aria-live="polite">
      {row && `${row.name}, ${STATUS_LABELS[row.status]}, ${row.provision}, health ${row.health ?? "unknown"}`}
    </p>
  );
}

/** The camera counts as moving for this long after a change. */
const SETTLE_MS = 150;

/** Paints at most once a frame, and only after a change. Returns a function that stops it. */
function keepPainted(canvas: HTMLCanvasElement) {
  let painter = new Painter(canvas);
  let painted = camera.peek();
  let frame = 0;
  let settling = 0;
  function paint() {
    frame = 0;
    // A dense display gets a quarter of its pixels while the camera moves.
    if (devicePixelRatio > 1.5 && camera.value !== painted) {
      clearTimeout(settling);
      settling = setTimeout(sharpen, SETTLE_MS);
    }
    painted = camera.value;
    painter.paint(scene.value, painted, settling ? 1 : Math.min(devicePixelRatio, 2));
  }
  function schedule() {
    frame ||= requestAnimationFrame(paint);
  }
  function sharpen() {
    settling = 0;
    schedule();
  }
  // The painter keeps the letters that it has rendered, possibly in a fallback font.
  function restart() {
    painter = new Painter(canvas);
    schedule();
  }
  const subscriptions = [scene.subscribe(schedule), camera.subscribe(schedule)];
  document.fonts.addEventListener("loadingdone", restart);
  return () => {
    subscriptions.forEach((end) => end());
    document.fonts.removeEventListener("loadingdone", restart);
    cancelAnimationFrame(frame);
    clearTimeout(settling);
    hover.value = undefined;
  };
}

/** The canvas and what floats above it. */
export function MapCanvas() {
  const canvas = useRef<HTMLCanvasElement>(null);
  const measured = useSize(canvas);
  useLayoutEffect(() => {
    if (!measured.width) return;
    size.value = measured;
    panBy({ x: 0, y: 0 });
    return keepPainted(canvas.current!);
  }, [measured]);
  return (
    <>
      <canvas
        ref={canvas}
        tabIndex={0}
        role="application"
        aria-label={`Map of ${count(roster.value.length, "node")}. Arrows move, x selects, Enter opens.`}
        {...gestures}
      />
      <Band />
      <Tooltip />
      <SpokenCursor />
    </>
  );
}
