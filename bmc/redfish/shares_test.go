// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package redfish

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"ferrite/node"
)

func TestSharePasswordStaysWithItsShare(t *testing.T) {
	t.Parallel()
	attach := func(url string) ([]string, error) {
		s := newSample(t, "hpe")
		s.cfg.Shares = Shares{CIFSURL: "cifs://h/", CIFSUser: "bmc", CIFSPassword: "xyzzy"}
		return s.run(
			info(keyTransport, "CIFS"), refusing(refusalSample{http.StatusBadRequest, parse(`{"error":{"message":"xyzzy is wrong"}}`)}),
			func(s *sample) error { return s.AttachMedia(t.Context(), s.n, node.MediaCD, url, permit) },
		)
	}
	log, err := attach("cifs://h/a.iso")
	says(t, log, `{"Image":"cifs://h/a.iso","Password":"xyzzy","TransferProtocolType":"CIFS","UserName":"bmc"}`)
	require.Error(t, err)
	require.NotContains(t, err.Error(), "xyzzy")
	log, _ = attach("cifs://h2/a.iso")
	says(t, log, `{"Image":"cifs://h2/a.iso","TransferProtocolType":"CIFS"}`)
}

func TestShareSettings(t *testing.T) {
	t.Parallel()
	ok(t, Shares{NFSURL: "h:/export", NFSPath: "/mnt"}.validate())
	says(t, Shares{NFSURL: "nfs://h/export"}.validate(), "nfs.share_path")
	says(t, Shares{CIFSURL: "http://h", CIFSPath: "/mnt"}.validate(), "cifs.base_url")
}
