// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** Returns the positions at which a part of a pattern can end if it begins at the given one. */
type Part = (name: string, at: number) => number[];

function ranges(list: string): Part {
  const bounds = list.split(",").map((range) => range.split("-"));
  return (name, at) => {
    const ends = [];
    for (let end = at + 1; /\d/.test(name.charAt(end - 1)); end++) {
      const digits = name.slice(at, end);
      const value = Number(digits);
      if (
        bounds.some(
          ([low, high = low]) => value >= Number(low) && value <= Number(high) && digits === String(value).padStart(low.length, "0"),
        )
      )
        ends.push(end);
    }
    return ends;
  };
}

function partOf(source: string): Part {
  if (source === "*") return (name, at) => Array.from({ length: name.length - at + 1 }, (_, n) => at + n);
  if (/^\[.+\]$/.test(source)) return ranges(source.slice(1, -1));
  return (name, at) => (name.startsWith(source, at) ? [at + source.length] : []);
}

/** Compiles a pattern of names as the command line takes it, such as "r0[1-4,7]n*". It never backtracks. */
export function namePattern(pattern: string): (name: string) => boolean {
  const parts = pattern
    .split(/(\*|\[[\d,-]+\])/)
    .filter(Boolean)
    .map(partOf);
  return (name) => {
    let ends = [0];
    for (const part of parts) {
      ends = ends.length === 1 ? part(name, ends[0]) : [...new Set(ends.flatMap((at) => part(name, at)))];
      if (!ends.length) return false;
    }
    return ends.includes(name.length);
  };
}

function expandName(name: string): string[] {
  const range = /^(.*?)\[([\d,-]+)\](.*)$/.exec(name);
  if (!range) return [name];
  const [, head, list, tail] = range;
  const tails = expandName(tail);
  return list.split(",").flatMap((bounds) => {
    const [low, high = low] = bounds.split("-");
    const numbers = Array.from({ length: Number(BigInt(high) - BigInt(low)) + 1 }, (_, n) =>
      String(BigInt(low) + BigInt(n)).padStart(low.length, "0"),
    );
    return numbers.flatMap((digits) => tails.map((rest) => head + digits + rest));
  });
}

/** Lists the names of a host range that the server has folded, such as "r[1-2]n[03,17],login1". */
export const expandNames = (folded: string) => (folded.match(/(?:\[[^\]]*\]|[^,\s])+/g) ?? []).flatMap(expandName);
