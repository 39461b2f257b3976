// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

/** A page and its arguments, as in "#nodes?q=rack:r07" or "#node=UUID". */
export interface Route {
  page: string;
  id: string;
  params: Record<string, string>;
}

/** Parses a URL's fragment. It accepts any text. */
export function parseRoute(hash: string): Route {
  const [[page, id] = ["map", ""], ...params] = new URLSearchParams(hash.replace(/^#\/?/, "").replace("?", "&"));
  return { page, id, params: Object.fromEntries(params) };
}

/** Builds a URL's fragment. Empty arguments are left out. */
export function href(page: string, params: Record<string, string> = {}, id = ""): string {
  const given = Object.entries(params).filter(([, value]) => value);
  const query = given.length ? String(new URLSearchParams(given)).replaceAll("%3A", ":").replaceAll("%2C", ",") : "";
  return `#${page}${id && `=${encodeURIComponent(id)}`}${query && `?${query}`}`;
}

/** Returns the address of a node's page. */
export const nodeHref = (uuid: string, tab = "") => href("node", { tab }, uuid);
