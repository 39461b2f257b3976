// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { FIT, locate, neighbour, pan, rowsWithin, toLayout, zoomAt } from "../../src/model/geometry";
import { layOut } from "../../src/model/layout";
import { rackName } from "../../src/model/place";
import { equal, names, node, test } from "./harness";

const SIZE = { width: 1000, height: 700 };
const fleet = (length: number, name: (n: number) => string) => Array.from({ length }, (_, n) => node(name(n)));

test("a place comes from fields, then the name, then the chassis", () => {
  const rows = [
    node("ams-1-r003-n17"),
    node("r07n13", { "place.rack": 9, "place.unit": "top" }),
    node("server12-3"),
    node("web", { chassis_uuid: "12345678-90" }),
  ];
  equal(
    rows.map((row) => `${rackName(row)}/${row.unit}`),
    ["ams-1 r003/17", "9/13", "/0", "chassis 12345678/0"],
  );
});

test("every node has a cell of its own within the map", () => {
  const namings = [
    (n: number) => `web${n}`,
    (n: number) => `s${n % 3}-r${n % 17}n${n}`,
    (n: number) => `s${n}-r1n1`,
    (n: number) => `r1n${n}`,
  ];
  for (const rows of namings.flatMap((naming) => [0, 1, 65, 400].map((length) => fleet(length, naming)))) {
    const layout = layOut(rows, SIZE);
    for (const row of rows) {
      const { x, y } = locate(layout, row)!;
      const inside = { x: x + 0.99 * layout.cell.width, y: y + 0.99 * layout.cell.height };
      equal(names(rowsWithin(layout, inside, inside)), row.name);
      equal(x >= 0 && y >= 0 && inside.x <= SIZE.width && inside.y <= SIZE.height, true, row.name);
    }
  }
});

test("arrows cross racks and stop at the edge", () => {
  const rows = fleet(16, (n) => `r${n >> 3}n${n % 8}`);
  const step = (from: number, x: number, y: number) => neighbour(layOut(rows, SIZE), rows[from], { x, y });
  equal(names([step(3, 1, 0), step(1, 0, 1), step(0, -1, 0)]), "r1n0 r0n5 r0n0");
});

test("zoom keeps the point under the pointer, and the map cannot be lost", () => {
  const layout = layOut([node("n")], SIZE);
  const at = { x: 300, y: 200 };
  const camera = zoomAt(FIT, at, 2, layout, SIZE);
  equal(toLayout(camera, at), at);
  equal(pan(camera, { x: 9999, y: -9999 }, SIZE), { zoom: 2, x: 0, y: -700 });
  equal(zoomAt(camera, at, 0.01, layout, SIZE), { zoom: 1, x: 0, y: 0 });
});
