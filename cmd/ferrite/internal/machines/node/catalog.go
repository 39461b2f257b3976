// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package node

import (
	"context"
	"strings"

	"ferrite/client"
	"ferrite/cluster/conductor/drivers"
	"ferrite/node"
	"ferrite/node/enroll"
)

// clusterCatalog returns the built-in hardware types and those of the cluster. If they cannot be listed, as by a
// project, the named driver is taken for a program, and the conductor judges that.
func clusterCatalog(ctx context.Context, api *client.Client, named string) node.Catalog {
	offered, err := listObjects(ctx, api, "drivers", "?detail=true&")
	catalog := enroll.WithOffered(drivers.Skills(), enroll.Offered(offered))
	if err == nil || named == "" {
		return catalog
	}
	named = strings.ToLower(named)
	if _, known := catalog.Types.Find(named); !known {
		catalog.Types = append(catalog.Types, drivers.ProgramType(named))
	}
	return catalog
}
