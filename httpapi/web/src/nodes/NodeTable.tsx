// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { clamp } from "../model/collections";
import { number } from "../model/format";
import { nodeHref } from "../model/route";
import type { Row } from "../model/row";
import { rowsOf, sortKeyOf, tableLines } from "../model/table";
import { matching } from "../state/derived";
import { columns, fetchedFields, listed } from "../state/fields";
import { go } from "../state/route";
import { onPhone } from "../state/screen";
import { allSelected, select, toggle } from "../state/selection";
import { useSize } from "../ui/hooks";
import { useKeys } from "../ui/keys";
import { GroupCells, Heading, NodeCells, tableWidth } from "./cells";

/** A table this short is rendered whole, so that the browser's own search finds every line. */
const SHORT = 250;
const OVERSCAN = 3;

const START = { view: "", top: 0, cursor: -1, folded: new Set() as ReadonlySet<string> };

/** Where the user left the table, so that it is the same after a visit to a node. */
let left = START;

/** Returns the lines to show. While hold is set they keep their order, and the nodes that have begun or ceased to match are counted. */
function useLines(sort: string, grouping: string, folded: ReadonlySet<string>, hold: boolean) {
  const current = matching.value;
  const basis = useRef<Row[]>(current);
  const [, render] = useState({});
  if (!hold) basis.current = current;
  const shown = basis.current;
  // The column that sorts may arrive after the lines.
  const arrived = fetchedFields.value.includes(sortKeyOf(sort));
  const lines = useMemo(
    () => tableLines(shown, sort, grouping, folded, listed.value),
    [shown, sort, grouping, folded, listed.value, arrived],
  );
  const waiting = useMemo(() => {
    if (shown.length === current.length && shown.every((row, n) => row === current[n])) return 0;
    return 2 * new Set([...shown, ...current]).size - shown.length - current.length;
  }, [shown, current]);
  const update = () => {
    basis.current = current;
    render({});
  };
  return { lines, waiting, update };
}

/** A table of any length, of which only the visible lines are in the document. View identifies the filter and grouping. */
export function NodeTable({ view, sort, grouping }: { view: string; sort: string; grouping: string }) {
  const scroller = useRef<HTMLDivElement>(null);
  const { height } = useSize(scroller);
  const lineHeight = useMemo(() => parseFloat(getComputedStyle(document.body).getPropertyValue("--node-row")), [onPhone.value]);
  const start = left.view === view ? left : START;
  const [top, setTop] = useState(start.top);
  const [cursor, setCursor] = useState(start.cursor);
  const [folded, setFolded] = useState(start.folded);
  left = { view, top, cursor, folded };
  useLayoutEffect(() => {
    scroller.current!.scrollTop = top * lineHeight;
    setTop(Math.round(scroller.current!.scrollTop / lineHeight));
  }, []);
  const { lines, waiting, update } = useLines(sort, grouping, folded, top > 0);
  const whole = lines.length <= SHORT;
  const first = whole ? 0 : clamp(top - OVERSCAN, 0, lines.length);
  const end = whole ? lines.length : Math.min(lines.length, top + Math.ceil(height / lineHeight) + OVERSCAN);

  const fold = (name: string) => setFolded(new Set(folded.has(name) ? [...folded].filter((other) => other !== name) : [...folded, name]));

  function pick(at: number, range: boolean) {
    if (range && cursor >= 0) {
      const between = lines.slice(Math.min(at, cursor), Math.max(at, cursor) + 1);
      select(
        between.filter((line) => "uuid" in line),
        true,
      );
    } else if (lines[at]) toggle(rowsOf(lines[at]));
    setCursor(at);
  }

  const move = (step: number) => (event: KeyboardEvent) => {
    const at = clamp(cursor < 0 ? top : cursor + step, 0, lines.length - 1);
    const element = scroller.current!;
    if (event.shiftKey) pick(at, true);
    setCursor(at);
    element.focus();
    // The heading and the selection bar cover some lines.
    element.scrollTop = clamp(element.scrollTop, (at + 5) * lineHeight - height, at * lineHeight);
  };

  function open(tab: string) {
    const line = lines[cursor];
    if (line && "uuid" in line) go(nodeHref(line.uuid, tab));
    else if (line) fold(line.name);
  }

  useKeys({
    j: move(1),
    k: move(-1),
    J: move(1),
    K: move(-1),
    ArrowDown: move(1),
    ArrowUp: move(-1),
    x: () => pick(cursor, false),
    Enter: () => open(""),
    c: () => open("console"),
  });

  const unrendered = lines.length - (end - first);
  return (
    <>
      <div
        class="node-table"
        ref={scroller}
        tabIndex={-1}
        onScroll={(event) => setTop(Math.floor(event.currentTarget.scrollTop / lineHeight))}
      >
        <table aria-label="Nodes" aria-rowcount={lines.length + 1} style={{ "--width": tableWidth() }}>
          <Heading sort={sort} />
          {/* Moving the lines by a transform saves their layout. */}
          <tbody style={{ translate: `0 ${first * lineHeight}px` }}>
            {lines.slice(first, end).map((line, n) => {
              const at = first + n;
              // A long table reuses its elements while it scrolls.
              const key = whole && "uuid" in line ? line.uuid : n;
              const checked = allSelected(rowsOf(line));
              return (
                <tr key={key} aria-rowindex={at + 2} aria-current={at === cursor} class={checked ? "selected" : undefined}>
                  <td>
                    <input
                      type="checkbox"
                      aria-label={`Select ${line.name}`}
                      checked={checked}
                      onClick={(event) => pick(at, event.shiftKey)}
                    />
                  </td>
                  {"uuid" in line ? (
                    <NodeCells row={line} shown={columns.value} />
                  ) : (
                    <GroupCells group={line} span={columns.value.length} folded={folded.has(line.name)} onFold={() => fold(line.name)} />
                  )}
                </tr>
              );
            })}
          </tbody>
          {unrendered > 0 && (
            <tfoot aria-hidden="true">
              <tr>
                <td colSpan={columns.value.length + 1} style={{ height: `${unrendered * lineHeight}px` }} />
              </tr>
            </tfoot>
          )}
        </table>
      </div>
      {waiting > 0 && (
        <button class="primary waiting" onClick={update}>
          {number(waiting)} new or gone: update
        </button>
      )}
      <p class="unseen" aria-live="polite">
        {lines[cursor]?.name}
      </p>
    </>
  );
}
