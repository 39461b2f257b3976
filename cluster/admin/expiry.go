// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package admin

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"ferrite/httpapi"
	"ferrite/internal/text/prose"
	"ferrite/persistence/raftstore"
)

// RenewSoon is how long before its expiry a certificate is worth a warning.
const RenewSoon = raftstore.RenewSoon

// RenewPage is the page of the manual that explains how to renew.
const RenewPage = "docs/guides/CLUSTER.md, \"Certificates\""

// TimeLeft formats a remaining time for display: in days, or in smaller units when it is short.
func TimeLeft(d time.Duration) string {
	switch {
	case d >= 48*time.Hour:
		return fmt.Sprintf("%d days", d/(24*time.Hour))
	case d >= 2*time.Hour:
		return fmt.Sprintf("%d hours", d/time.Hour)
	}
	return d.Round(time.Second).String()
}

// expiring names the members whose certificate has ended, and those whose certificate ends soon, one line a day.
func expiring(members []httpapi.ClusterMember, now time.Time) (out []string) {
	whose, first := map[string][]string{}, map[string]time.Time{}
	for _, m := range members {
		at := m.CertificateEnds
		if at == nil || m.CertificateRenews || at.Sub(now) >= RenewSoon {
			continue
		}
		day := at.UTC().Format(time.DateOnly)
		if !at.After(now) {
			out = append(out, fmt.Sprintf("the certificate of %s expired on %s UTC, and the others refuse it: renew it, see %s",
				m.Name, at.UTC().Format(time.DateTime), RenewPage))
			continue
		}
		if whose[day] = append(whose[day], m.Name); first[day].IsZero() || at.Before(first[day]) {
			first[day] = *at
		}
	}
	for _, day := range slices.Sorted(maps.Keys(whose)) {
		out = append(out, fmt.Sprintf("the certificate of %s expires in %s, on %s UTC, and from then on the others refuse it: renew it, see %s",
			prose.And(whose[day]), TimeLeft(first[day].Sub(now)), first[day].UTC().Format(time.DateTime), RenewPage))
	}
	return out
}
