// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package direct

import (
	"errors"
	"fmt"
	"net/url"
	"strings"

	"ferrite/node"
)

// proxyInfo returns the proxy fields of image_info. Its errors omit the values, which may contain a password.
func proxyInfo(n *node.Node) (map[string]any, error) {
	info, proxies := map[string]any{}, map[string]any{}
	for _, scheme := range []string{"http", "https"} {
		key := "image_" + scheme + "_proxy"
		value := n.DriverInfo[key]
		if value == nil || value == "" {
			continue
		}
		proxy := str(n.DriverInfo, key)
		if !strings.Contains(proxy, "://") { // Ironic allows a host and port alone
			proxy = "http://" + proxy
		}
		if u, err := url.Parse(proxy); err != nil || u.Scheme == "" || u.Host == "" {
			return nil, fmt.Errorf("%s of driver_info is not a URL: wanted one like http://proxy.example:3128", key)
		}
		proxies[scheme] = proxy
	}
	if len(proxies) > 0 {
		info["proxies"] = proxies
	}
	switch hosts := n.DriverInfo["image_no_proxy"].(type) {
	case nil:
	case string:
		info["no_proxy"] = hosts
	default:
		return nil, errors.New("image_no_proxy of driver_info is not a string: wanted hosts and domains, separated by commas")
	}
	return info, nil
}
