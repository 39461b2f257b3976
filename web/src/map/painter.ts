// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Colouring } from "../model/colouring";
import { type Camera, cellCorner, locate, racksWithin, toLayout, toScreen } from "../model/geometry";
import { type Layout, type Rack, RACK_GAP, type Size } from "../model/layout";
import type { Row } from "../model/row";
import { SHAPES, STATUSES } from "../model/status";
import { Emphasis, type Ink, inksOf, pixelOf } from "./inks";

/** Everything that a frame shows, apart from the camera. */
export interface Scene {
  layout: Layout;
  size: Size;
  colouring: Colouring;
  /** An Emphasis for each row, by its index. */
  emphasis: Uint8Array;
  cursor?: Row;
  palette: (token: string) => string;
}

/** The cell sizes, in CSS pixels, from which each detail is drawn. */
const DETAIL = { gap: 6, rackName: 9, shape: 12, name: 44 };

const PATHS = new Map(STATUSES.map((status) => [status, new Path2D(SHAPES[status])]));
const MONO = '10px "JetBrains Mono Variable", monospace';
const MONO_WIDTH = 6;
const SANS = '"Inter Variable", sans-serif';

/** Shortens a name from the left, because neighbours differ at the end. */
function tail(name: string, width: number): string {
  const room = Math.floor(width / MONO_WIDTH);
  return name.length <= room ? name : `…${name.slice(name.length - room + 1)}`;
}

/** Paints the map. Cells are written straight into pixels, which is faster than fillRect or WebGL without a GPU (ADR 33). */
export class Painter {
  private context: CanvasRenderingContext2D;
  private image = new ImageData(1, 1);

  constructor(private canvas: HTMLCanvasElement) {
    this.context = canvas.getContext("2d", { alpha: false })!;
  }

  /** Paints one frame. */
  paint(scene: Scene, camera: Camera) {
    const { layout, size, colouring, emphasis } = scene;
    const ratio = Math.min(devicePixelRatio, 2);
    const [width, height] = [Math.round(size.width * ratio), Math.round(size.height * ratio)];
    if (!width || !height) return;
    if (this.image.width !== width || this.image.height !== height) {
      this.image = new ImageData(width, height);
      this.canvas.width = width;
      this.canvas.height = height;
    }
    // Large cells show their selection as a frame and keep the colour of their state.
    const large = Math.min(layout.cell.width, layout.cell.height) * camera.zoom >= DETAIL.shape;
    const inks = inksOf(colouring.categories, scene.palette, large ? 0 : 0.7);
    const inkOf = (row: Row) => inks[colouring.codes[row.index]][emphasis[row.index]];
    const racks = racksWithin(layout, toLayout(camera, { x: 0, y: 0 }), toLayout(camera, { x: size.width, y: size.height }));
    this.fillCells(scene, camera, ratio, racks, inks);
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.context.textBaseline = "middle";
    if (large) {
      this.labelCells(scene, camera, racks, inkOf);
      this.frameSelection(scene, camera, racks);
    }
    this.labelPlaces(scene, camera, racks);
    this.outlineCursor(scene, camera);
  }

  private fillCells(
    { layout, colouring: { codes }, emphasis, palette }: Scene,
    camera: Camera,
    ratio: number,
    racks: Rack[],
    inks: Ink[][],
  ) {
    const { width, height, data } = this.image;
    const pixels = new Uint32Array(data.buffer).fill(pixelOf(palette("--bg")));
    const cellWidth = layout.cell.width * camera.zoom * ratio;
    const cellHeight = layout.cell.height * camera.zoom * ratio;
    const gap = Math.min(cellWidth, cellHeight) < DETAIL.gap * ratio ? 0 : Math.round(cellWidth < DETAIL.name * ratio ? ratio : 2 * ratio);
    const { columns } = layout;
    const edges = Int32Array.from({ length: columns + 1 }, (_, column) => Math.round(column * cellWidth));
    const colours = inks.map((variants) => Int32Array.from(variants, (ink) => ink.pixel));
    // Only the top line of pixels of each cell is written. Racks side by side share it, so it is then copied down at full width.
    const bottoms = new Int32Array(height);
    for (const rack of racks) {
      const { indexes } = rack;
      const corner = toScreen(camera, rack);
      const rackLeft = Math.round(corner.x * ratio);
      const rackTop = Math.round(corner.y * ratio);
      for (let first = 0, line = 0; first < indexes.length; first += columns, line++) {
        const top = Math.max(0, rackTop + Math.round(line * cellHeight));
        const bottom = Math.min(height, rackTop + Math.round((line + 1) * cellHeight) - gap);
        if (top >= bottom) continue;
        bottoms[top] = bottom;
        for (let column = 0; column < columns && first + column < indexes.length; column++) {
          const index = indexes[first + column];
          const pixel = colours[codes[index]][emphasis[index]];
          const end = top * width + Math.min(width, rackLeft + edges[column + 1] - gap);
          for (let at = top * width + Math.max(0, rackLeft + edges[column]); at < end; at++) pixels[at] = pixel;
        }
      }
    }
    bottoms.forEach((bottom, top) => {
      for (let y = top + 1; y < bottom; y++) pixels.copyWithin(y * width, top * width, (top + 1) * width);
    });
    this.context.putImageData(this.image, 0, 0);
  }

  private labelCells({ layout, colouring }: Scene, camera: Camera, racks: Rack[], inkOf: (row: Row) => Ink) {
    const { context } = this;
    const width = layout.cell.width * camera.zoom;
    const height = layout.cell.height * camera.zoom;
    const named = width >= DETAIL.name;
    context.font = MONO;
    context.textAlign = "center";
    for (const rack of racks) {
      rack.rows.forEach((row, n) => {
        const { shape } = colouring.categories[colouring.codes[row.index]];
        const marked = shape !== "on" && shape !== "off";
        if (!marked && !named) return;
        const corner = toScreen(camera, cellCorner(layout, rack, n));
        const [x, y] = [corner.x + (width - 1) / 2, corner.y + (height - 1) / 2];
        const apart = marked && named ? 7 : 0;
        context.fillStyle = inkOf(row).text;
        if (named) context.fillText(tail(row.name, width - 6), x, y + apart);
        if (!marked) return;
        context.save();
        context.translate(x - 4, y - 4 - apart);
        context.scale(0.8, 0.8);
        context.fill(PATHS.get(shape)!, "evenodd");
        context.restore();
      });
    }
  }

  private frameSelection({ layout, emphasis, palette }: Scene, camera: Camera, racks: Rack[]) {
    this.context.strokeStyle = palette("--accent");
    this.context.lineWidth = 2;
    for (const rack of racks) {
      rack.rows.forEach((row, n) => {
        if (emphasis[row.index] !== Emphasis.Selected) return;
        const { x, y } = toScreen(camera, cellCorner(layout, rack, n));
        this.context.strokeRect(x + 1, y + 1, layout.cell.width * camera.zoom - 3, layout.cell.height * camera.zoom - 3);
      });
    }
  }

  private labelPlaces({ layout, palette }: Scene, camera: Camera, racks: Rack[]) {
    const { context } = this;
    const aisle = RACK_GAP.y * layout.cell.height * camera.zoom;
    const racksNamed = aisle >= DETAIL.rackName;
    context.textAlign = "left";
    context.fillStyle = palette("--text-2");
    context.font = `580 12px ${SANS}`;
    for (const hall of layout.halls) {
      const { x, y } = toScreen(camera, hall);
      context.fillText(hall.name, Math.max(x, hall.x), y + aisle - (racksNamed ? 26 : 10));
    }
    if (!racksNamed) return;
    context.font = `${Math.min(11, Math.floor(aisle))}px ${SANS}`;
    for (const rack of racks) {
      const { x, y } = toScreen(camera, rack);
      context.fillText(tail(rack.name, layout.columns * layout.cell.width * camera.zoom), x, y - Math.min(10, aisle / 2));
    }
  }

  private outlineCursor({ layout, cursor, palette }: Scene, camera: Camera) {
    const corner = cursor && locate(layout, cursor);
    if (!corner) return;
    const { x, y } = toScreen(camera, corner);
    this.context.strokeStyle = palette("--text");
    this.context.lineWidth = 2;
    this.context.strokeRect(x - 1, y - 1, layout.cell.width * camera.zoom + 1, layout.cell.height * camera.zoom + 1);
  }
}
