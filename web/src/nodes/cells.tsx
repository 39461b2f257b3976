// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { colour } from "../model/colouring";
import { count, duration, number } from "../model/format";
import { nodeHref } from "../model/route";
import type { Row } from "../model/row";
import { COLUMNS, type Group, noteOf } from "../model/table";
import { matching } from "../state/derived";
import { hrefWith } from "../state/route";
import { allSelected, toggle } from "../state/selection";
import { Mark, PowerState } from "../ui/Mark";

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
        {COLUMNS.map(({ key, title }) => (
          <th key={key} class={`by-${key}`} aria-sort={order === key ? "ascending" : order === `-${key}` ? "descending" : undefined}>
            <a href={hrefWith({ sort: order === key ? `-${key}` : key })}>{title}</a>
          </th>
        ))}
      </tr>
    </thead>
  );
}

/** A node's cells, in the order of COLUMNS. */
export function NodeCells({ row }: { row: Row }) {
  const note = noteOf(row);
  return (
    <>
      <td>
        <a class="mono" href={nodeHref(row.uuid)} title={row.name}>
          {row.name}
        </a>
      </td>
      <td>
        <PowerState row={row} />
      </td>
      <td>
        <Mark status={row.phase} />
        {row.provision}
      </td>
      <td class="muted">{row.resourceClass}</td>
      <td class="muted">{row.owner}</td>
      <td class="muted">{row.conductor}</td>
      <td class={row.overdue ? "bad" : "muted"}>{row.age !== null && `${duration(row.age)} ago`}</td>
      <td class={row.status === "fault" ? "remark failed" : "remark"} title={note}>
        {note && <Mark status={row.status === "held" ? "held" : "fault"} />}
        {note}
      </td>
    </>
  );
}

/** A group's heading with its counts. */
export function GroupCells({ group, folded, onFold }: { group: Group; folded: boolean; onFold: () => void }) {
  const { categories, counts } = colour(group.rows, "power");
  return (
    <td class="group" colSpan={COLUMNS.length}>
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
