// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package catalogurl

import (
	"context"
	"log/slog"
	"net"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"ferrite/internal/openstack"
	"ferrite/internal/sim/simcloud"
	"ferrite/internal/testkit/memnet"
)

func TestTheURLFollowsTheCatalogAndOutlastsKeystone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ln := memnet.Listen()
		cloud := simcloud.New()
		cloud.Serve(ln)
		defer cloud.Close()

		f := New(openstack.Account{
			Auth: openstack.Password, AuthURL: cloud.AuthURL(),
			User: simcloud.ServiceUser, Password: simcloud.Password, Project: simcloud.ServiceProject,
			Dial: func(ctx context.Context, _, _ string) (net.Conn, error) { return ln.DialContext(ctx) },
		}, slog.New(slog.DiscardHandler))
		go func() { _ = f.Run(t.Context()) }()
		later := func() string {
			time.Sleep(interval + time.Second)
			url, err := f.URL(t.Context())
			require.NoError(t, err)
			return url
		}

		_, err := f.URL(t.Context())
		require.ErrorContains(t, err, "no endpoint of type baremetal")

		cloud.ListBareMetal("http://old:6385", "https://public")
		require.Equal(t, "http://old:6385/v1", later())

		cloud.ListBareMetal("http://new/baremetal/v1/", "https://public")
		require.Equal(t, "http://new/baremetal/v1", later())

		cloud.Inject(simcloud.Fault{Service: simcloud.Keystone, Status: http.StatusServiceUnavailable, Times: 100})
		require.Equal(t, "http://new/baremetal/v1", later())
	})
}
