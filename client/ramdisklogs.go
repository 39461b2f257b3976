// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package client

import (
	"context"
	"net/http"
	"net/url"
	"time"
)

// RamdiskLog describes the kept logs of one boot of a node's ramdisk.
type RamdiskLog struct {
	ID        string    `json:"id"`
	Time      time.Time `json:"time"`
	Flow      string    `json:"flow"` // inspect, clean, deploy, rescue or service
	Failed    bool      `json:"failed"`
	Conductor string    `json:"conductor"`         // that keeps them
	Owner     string    `json:"owner,omitempty"`   // the project that owned the node then
	Problem   string    `json:"problem,omitempty"` // why files are missing
	FileCount int       `json:"file_count"`
	Size      int64     `json:"size"` // bytes of the archive
}

// RamdiskLogList holds a node's kept logs, the newest first. It is complete only if NotAsked is empty.
type RamdiskLogList struct {
	Logs     []RamdiskLog        `json:"logs"`
	NotAsked []ConductorNotAsked `json:"not_asked"`
	Warnings []string            `json:"warnings"` // why a conductor has not stored the latest logs
}

// ConductorNotAsked names a conductor that may keep more logs.
type ConductorNotAsked struct {
	Conductor string `json:"conductor"`
	Reason    string `json:"reason"`
}

// RamdiskLogFile is one file of a ramdisk's logs.
type RamdiskLogFile struct {
	Name string `json:"name"` // chosen by the ramdisk
	Size int64  `json:"size"`
	Cut  bool   `json:"cut"` // only its end was kept
}

func ramdiskLogsPath(ident string) string { return "/v1/x/nodes/" + url.PathEscape(ident) + "/logs" }

// RamdiskLogs lists the logs that the conductors keep of a node's ramdisks.
func (c *Client) RamdiskLogs(ctx context.Context, ident string) (list RamdiskLogList, err error) {
	err = c.call(ctx, http.MethodGet, ramdiskLogsPath(ident), nil, &list)
	return list, err
}

// RamdiskLogFiles lists the files of the logs with an ID.
func (c *Client) RamdiskLogFiles(ctx context.Context, ident, id string) ([]RamdiskLogFile, error) {
	var out struct{ Files []RamdiskLogFile }
	err := c.call(ctx, http.MethodGet, ramdiskLogsPath(ident)+"/"+url.PathEscape(id), nil, &out)
	return out.Files, err
}

// RamdiskLogText returns one of those files.
func (c *Client) RamdiskLogText(ctx context.Context, ident, id, name string) (string, error) {
	var out struct{ Text string }
	err := c.call(ctx, http.MethodGet, ramdiskLogsPath(ident)+"/"+url.PathEscape(id)+"/file?name="+url.QueryEscape(name), nil, &out)
	return out.Text, err
}

// RamdiskLogArchive returns all those files as a gzipped tar archive.
func (c *Client) RamdiskLogArchive(ctx context.Context, ident, id string) ([]byte, error) {
	var archive rawAnswer
	err := c.call(ctx, http.MethodGet, ramdiskLogsPath(ident)+"/"+url.PathEscape(id)+"/archive", nil, &archive)
	return archive, err
}

// rawAnswer receives an answer as it is.
type rawAnswer []byte
