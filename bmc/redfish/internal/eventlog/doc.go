// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// Package eventlog finds the logs in which a Redfish BMC records the events of its machine, and reads them.
//
// A BMC has up to a dozen logs, of which most hold logins, boot codes or dumps. Their entries come oldest or newest first, whole or as
// links, and their ids may be positions that change. So a log is compared as a set. A Logs belongs to one call of the driver, and changes nothing.
//
// A Bloom filter would bound the set's digest too, but each false match would hide an error. Some BMCs ignore queries, so a page stands for
// the log only after it was seen to fit.
//
// An entry is new if it was not there at the last check, or if its count has risen, so a cleared log or a wrong clock hides nothing. Two limits
// can hide an entry. Of a log that lists only links, the 100 entries with the highest ids are read. And only the last 256 faults and recoveries
// are remembered one by one, so a new entry with a wrong time can be mistaken for an older one that the log has dropped.
// A log of more than 24 MB or 16,384 entries is reported as unreadable.
package eventlog
