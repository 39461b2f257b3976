// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import type { Colouring } from "../model/colouring";
import type { Layout, Size } from "../model/layout";
import type { Row } from "../model/row";
import type { Inks } from "./inks";
import { MONO } from "./stamps";

/** Everything that a frame shows, apart from the camera. */
export interface Scene {
  layout: Layout;
  size: Size;
  colouring: Colouring;
  /** An Emphasis for each row, by its index. */
  emphasis: Uint8Array;
  /** 1 for each row that needs attention, whatever its colour says. */
  flags: Uint8Array;
  /** Small cells show their selection as a tint. Large ones get a frame and keep the colour of their state. */
  inks: { small: Inks; large: Inks; background: number; flag: number; frame: number };
  cursor?: Row;
  palette: (token: string) => string;
}

/** The cell sizes, in CSS pixels, from which each detail is drawn. */
export const DETAIL = { gap: 4, rackName: 9, shape: 12, name: 44 };

/** Shortens a name from the left, because neighbours differ at the end. */
export function tail(name: string, width: number): string {
  const room = Math.floor(width / MONO.width);
  return name.length <= room ? name : `…${name.slice(name.length - room + 1)}`;
}
