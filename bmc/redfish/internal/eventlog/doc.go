// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package eventlog finds the logs in which a Redfish BMC records the events of its machine, and reads them.
//
// A BMC has up to a dozen logs, of which most hold logins, boot codes or dumps. Their entries come oldest or newest first, whole or as
// links, and their ids may be positions that change. So a log is compared as a set. A Logs belongs to one call of the driver, and changes nothing.
//
// A Bloom filter would bound the set's digest too, but each false match would hide an error. Some BMCs ignore queries, so a page stands for
// the log only after it was seen to fit.
package eventlog
