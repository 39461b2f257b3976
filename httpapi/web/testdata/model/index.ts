// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// The unit tests of web/src/model. TestDashboardModel bundles this file and runs it in a browser.

import "./actions";
import "./fields";
import "./filter";
import "./fleet";
import "./hardware";
import "./health";
import "./live";
import "./map";
import "./obstacles";
import "./texts";
import "./timeline";

export { results } from "./harness";
