// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Formats a number with thousands separators and up to two decimals. Intl.NumberFormat would delay the first page while it loads its data. */
export const number = (n: number) => String(Number(n.toFixed(2))).replace(/\B(?=(\d{3})+(?!\d))/g, ",");

/** Formats a count with its noun: "1 node", "1,200 nodes". */
export const count = (n: number, noun: string) => `${number(n)} ${noun}${n === 1 ? "" : "s"}`;

/** Formats a duration in one unit. */
export function duration(seconds: number): string {
  if (seconds < 120) return `${Math.max(0, Math.round(seconds))} s`;
  if (seconds < 7200) return `${Math.round(seconds / 60)} min`;
  if (seconds < 172800) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} d`;
}

/** Formats the local time of day as HH:MM:SS. */
export const clock = (time: number | string) => new Date(time).toTimeString().slice(0, 8);

/** Formats the local date and time: "Mar 03 14:00:59". */
export const dateTime = (time: number | string) => `${new Date(time).toDateString().slice(4, 10)} ${clock(time)}`;

/** Converts any JSON value to text. Null becomes the empty string. */
export function text(value: unknown): string {
  if (typeof value === "string") return value;
  return value == null ? "" : JSON.stringify(value);
}

/** Lists the first names and counts the rest. */
export function some(names: string[], limit: number): string {
  const rest = names.length - limit;
  return names.slice(0, limit).join(", ") + (rest > 0 ? ` and ${number(rest)} more` : "");
}

/** Formats a size in bytes as GiB or TiB. An unknown size gives "". */
export function size(bytes: number): string {
  if (!bytes) return "";
  const gib = bytes / 2 ** 30;
  return gib >= 1024 ? `${number(gib / 1024)} TiB` : `${number(gib >= 100 ? Math.round(gib) : gib)} GiB`;
}

/** Cuts a text to some characters, and marks the cut. */
export const clipped = (text: string, most: number) => (text.length > most ? `${text.slice(0, most)}…` : text);
