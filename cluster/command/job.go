// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package command

import "strings"

// jobPrefix marks the name of a request with a ticket or a dry run. A conductor that predates bulk jobs would ignore
// both and carry the request out; the unknown name makes it refuse.
const jobPrefix = "Job/"

// PredatesJobs reports whether the text of an error is that refusal. Such a conductor has done nothing. A request with a return or
// newer firmware options does not count, because no older conductor would take it without a ticket either.
func PredatesJobs(text string) bool {
	newerThanJobs := strings.Contains(text, withReturn) || strings.Contains(text, withNewerUpdate)
	return strings.HasPrefix(text, `a request "`+jobPrefix) && UnknownRequest(text) && !newerThanJobs
}
