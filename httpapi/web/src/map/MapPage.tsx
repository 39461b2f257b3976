// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { Legend } from "../fleet/Legend";
import { NoNodes } from "../fleet/NoNodes";
import { SelectionBar } from "../fleet/SelectionBar";
import { problemOf } from "../model/attention";
import { COLOUR_MODES } from "../model/colouring";
import { nodeHref } from "../model/route";
import { matching } from "../state/derived";
import { go } from "../state/route";
import { select, toggle } from "../state/selection";
import { Choice } from "../ui/Choice";
import { useKeys } from "../ui/keys";
import { MapCanvas } from "./MapCanvas";
import { Sidebar } from "./Sidebar";
import { colouring, cursor, fit, moveCursor, pointAt, zoomBy } from "./view";

const zoomIn = () => zoomBy(1.5);
const zoomOut = () => zoomBy(1 / 1.5);

const move = (x: number, y: number) => (event: KeyboardEvent) => {
  const from = cursor.value;
  document.querySelector("canvas")?.focus();
  moveCursor({ x, y });
  if (event.shiftKey && from && cursor.value) select([from, cursor.value], true);
};

function nextTrouble(step: number) {
  const troubled = matching.value.filter(problemOf);
  const at = troubled.findIndex((row) => row === cursor.value);
  document.querySelector("canvas")?.focus();
  pointAt(troubled.at(at < 0 ? 0 : (at + step) % troubled.length));
}

// A component of its own, so that a change of the fleet does not render the whole page.
const MapLegend = () => (
  <Legend colouring={colouring.value}>
    <li class="stripe" title="A stripe marks a node with a failure, an error, or a critical problem that nobody has acknowledged.">
      needs attention
    </li>
  </Legend>
);

/** Every node as a cell. */
export function MapPage() {
  useKeys({
    ArrowLeft: move(-1, 0),
    ArrowRight: move(1, 0),
    ArrowUp: move(0, -1),
    ArrowDown: move(0, 1),
    h: move(-1, 0),
    l: move(1, 0),
    k: move(0, -1),
    j: move(0, 1),
    "+": zoomIn,
    "=": zoomIn,
    "-": zoomOut,
    0: fit,
    "[": () => nextTrouble(-1),
    "]": () => nextTrouble(1),
    x: () => cursor.value && toggle([cursor.value]),
    c: () => cursor.value && go(nodeHref(cursor.value.uuid, "console")),
    Enter: () => cursor.value && go(nodeHref(cursor.value.uuid)),
  });
  return (
    <div class="map-page">
      <div class="column">
        <h1 class="unseen">Map</h1>
        <div class="toolbar">
          <Choice label="Colour by" param="colour" options={COLOUR_MODES} />
          <MapLegend />
        </div>
        <div class="stage">
          <MapCanvas />
          <NoNodes />
        </div>
        <div class="map-footer">
          <SelectionBar />
          <span class="clip">Scroll to zoom · drag to pan · Shift and drag to select · double-click to open · ? for keys</span>
          <button class="push" aria-label="Zoom in" onClick={zoomIn}>
            +
          </button>
          <button aria-label="Zoom out" onClick={zoomOut}>
            −
          </button>
          <button onClick={fit}>Fit</button>
        </div>
      </div>
      <Sidebar />
    </div>
  );
}
