// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { computed, signal } from "@preact/signals";
import { href, parseRoute } from "../model/route";

/** The current page and its arguments. */
export const route = signal(parseRoute(location.hash));
addEventListener("hashchange", () => (route.value = parseRoute(location.hash)));

/** The address of the last page that was not a node's, to which Esc returns. */
export let lastOverview = "#nodes";

/** The columns that the table had last, so that a link to it keeps them. */
export let lastColumns = "";

route.subscribe(({ page, params, id }) => {
  if (page === "nodes") lastColumns = params.columns ?? "";
  if (page !== "node") lastOverview = href(page, params, id);
});

/** The filter of the map and the table. */
export const query = computed(() => route.value.params.q ?? "");

/** Returns the address of the current page with some arguments changed. */
export const hrefWith = (params: Record<string, string>) => href(route.value.page, { ...route.value.params, ...params }, route.value.id);

/** Opens an address of the dashboard. */
export function go(hash: string) {
  location.hash = hash;
  route.value = parseRoute(hash);
}

/** Changes arguments without a new entry in the browser's history. */
export function setParams(params: Record<string, string>) {
  const hash = hrefWith(params);
  route.value = parseRoute(hash);
  history.replaceState(null, "", hash);
}
