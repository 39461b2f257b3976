// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

import { get } from "../api/http";
import type { Action } from "../model/actions";
import { firstLine } from "../model/message";
import { nodeHref } from "../model/route";
import type { Row } from "../model/row";
import { announce, notice } from "../state/notice";

/** Shows an accepted change of power until it has ended, and then its outcome. A BMC that refuses is asked again for a minute. */
export async function followPower({ label, target }: Action, row: Row) {
  const [subject, link] = [`${label} of ${row.name}`, nodeHref(row.uuid)];
  const underWay = (notice.value = { text: `${subject} is under way.`, link });
  const read = () => get<Record<string, string | null>>(`nodes/${row.uuid}?fields=power_state,target_power_state,last_error`);
  let node = await read();
  while (node.target_power_state) node = await new Promise((resolve) => setTimeout(resolve, 1000)).then(read);

  const staysOff = target === "restore" && node.power_state !== "power on";
  if (node.last_error) notice.value = { text: `${subject}: ${firstLine(node.last_error)}`, failed: true, link };
  else if (notice.value === underWay) announce(`${subject} is done${staysOff ? ", and the machine stays off" : ""}.`);
}
