// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { type Camera, locate, racksWithin, toLayout, toScreen } from "../model/geometry";
import { type Rack, RACK_GAP } from "../model/layout";
import { Raster } from "./raster";
import { DETAIL, type Scene, tail } from "./scene";

const SANS = '"Inter Variable", sans-serif';

/** Paints the map: the raster of cells, then the names of places and the cursor. */
export class Painter {
  private context: CanvasRenderingContext2D;
  private raster?: Raster;

  constructor(private canvas: HTMLCanvasElement) {
    this.context = canvas.getContext("2d", { alpha: false })!;
  }

  /** Paints one frame. Ratio is the number of pixels in a CSS pixel. */
  paint(scene: Scene, camera: Camera, ratio: number) {
    const { layout, size } = scene;
    const [width, height] = [Math.round(size.width * ratio), Math.round(size.height * ratio)];
    if (!width || !height) return;
    if (this.raster?.width !== width || this.raster.height !== height) {
      this.raster = new Raster(width, height, ratio);
      this.canvas.width = width;
      this.canvas.height = height;
    }
    const racks = racksWithin(layout, toLayout(camera, { x: 0, y: 0 }), toLayout(camera, { x: size.width, y: size.height }));
    this.raster.draw(scene, camera, racks);
    this.context.putImageData(this.raster.image, 0, 0);
    this.context.setTransform(ratio, 0, 0, ratio, 0, 0);
    this.context.textBaseline = "middle";
    this.labelPlaces(scene, camera, racks);
    this.outlineCursor(scene, camera);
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
