// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { JSX } from "preact";
import { colour } from "../model/colouring";
import { count, duration, number } from "../model/format";
import { nodeHref } from "../model/route";
import type { Row } from "../model/row";
import type { Shape } from "../model/status";
import { type Column, type Group, noteOf } from "../model/table";
import { matching } from "../state/derived";
import { columns } from "../state/fields";
import { hrefWith } from "../state/route";
import { allSelected, toggle } from "../state/selection";
import { HealthState, Mark, PowerState } from "../ui/Mark";

/** Least widths, by a column's key or its field's kind. The note takes what is left. */
const WIDTHS: Record<string, string> = {
  name: "max(170px, 14vw)",
  provision: "140px",
  note: "160px",
  text: "140px",
  number: "130px",
  mac: "170px",
  ip: "160px",
  host: "130px",
};

const widthOf = ({ key, field }: Column) => WIDTHS[field?.kind ?? key] ?? "100px";

/** Returns the width below which the table scrolls sideways. */
export const tableWidth = () => `calc(32px + ${columns.value.map(widthOf).join(" + ")})`;

/** The column titles, which are links that sort. */
export function Heading({ sort }: { sort: string }) {
  const order = sort || "name";
  return (
    <thead>
      <tr aria-rowindex={1}>
        <td>
          <input
            type="checkbox"
            aria-label="Select all matching nodes"
            checked={allSelected(matching.value)}
            onClick={() => toggle(matching.value)}
          />
        </td>
        {columns.value.map(({ key, title }, n, all) => (
          <th
            key={key}
            style={{ width: key === "note" ? "auto" : widthOf(all[n]) }}
            title={title}
            aria-sort={order === key ? "ascending" : order === `-${key}` ? "descending" : undefined}
          >
            <a href={hrefWith({ sort: order === key ? `-${key}` : key })}>{title}</a>
          </th>
        ))}
      </tr>
    </thead>
  );
}

function noteShape(row: Row): Shape {
  if (row.status === "held" || row.status === "stopped") return row.status;
  const isOnlyWarning = (row.health === "warning" || (row.keptOff && row.status === "moving")) && !row.error && !row.held;
  return isOnlyWarning ? "warning" : "fault";
}

/** The cells that show more than their column's value. */
const CELLS: Record<string, (row: Row) => JSX.Element> = {
  name: (row) => (
    <td>
      <a class="mono" href={nodeHref(row.uuid)} title={row.name}>
        {row.name}
      </a>
    </td>
  ),
  power: (row) => (
    <td>
      <PowerState row={row} />
    </td>
  ),
  provision: (row) => (
    <td>
      <Mark status={row.phase} />
      {row.provision}
    </td>
  ),
  health: (row) => <td>{row.health && <HealthState health={row.health} />}</td>,
  age: (row) => <td class={row.overdue ? "bad" : "muted"}>{row.age !== null && `${duration(row.age)} ago`}</td>,
  note: (row) => {
    const note = noteOf(row);
    return (
      <td class={row.status === "fault" ? "remark failed" : "remark"} title={note}>
        {note && <Mark status={noteShape(row)} />}
        {note}
      </td>
    );
  },
};

function textCell({ value, field }: Column, row: Row) {
  const shown = String(value!(row));
  const isCode = field && field.kind !== "text";
  return (
    <td class={isCode ? "muted mono" : "muted"} title={shown}>
      {shown}
    </td>
  );
}

/** A node's cells, in the order of the columns. */
export function NodeCells({ row, shown }: { row: Row; shown: Column[] }) {
  return <>{shown.map((column) => CELLS[column.key]?.(row) ?? textCell(column, row))}</>;
}

/** A group's heading with its counts. */
export function GroupCells({ group, span, folded, onFold }: { group: Group; span: number; folded: boolean; onFold: () => void }) {
  const { categories, counts } = colour(group.rows, "power");
  return (
    <td class="group" colSpan={span}>
      <button aria-expanded={!folded} onClick={onFold}>
        {group.name || "none"}
      </button>
      <span>{count(group.rows.length, "node")}</span>
      {categories.map(
        ({ label, shape }, n) =>
          counts[n] > 0 && (
            <span key={label}>
              <Mark status={shape} />
              {label} {number(counts[n])}
            </span>
          ),
      )}
    </td>
  );
}
