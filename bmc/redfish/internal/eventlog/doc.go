// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package eventlog finds the logs in which a Redfish BMC records the events of its machine, and reads them.
//
// A BMC has up to a dozen logs, of which most hold logins, boot codes or dumps. Their entries come oldest or newest first, whole or as
// links, and their ids may be positions that change. So a log is compared as a set (ADR 81). A Logs belongs to one call of the driver, and changes nothing.
package eventlog
