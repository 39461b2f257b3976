// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing/fstest"

	"github.com/evanw/esbuild/pkg/api"
)

var entryScript = regexp.MustCompile(`<script type="module" src="([^"]+)"></script>`)

// build returns the content of root/dist.
func build(root string) (fstest.MapFS, error) {
	root, err := filepath.Abs(root)
	if err != nil {
		return nil, err
	}
	src := os.DirFS(filepath.Join(root, "src"))
	pages, err := fs.Glob(src, "*.html")
	if err != nil || len(pages) == 0 {
		return nil, fmt.Errorf("wanted HTML files in %s/src, found none: run this from the root of the repository", root)
	}
	dist := fstest.MapFS{}
	for _, page := range pages {
		html, err := fs.ReadFile(src, page)
		if err != nil {
			return nil, err
		}
		scripts := entryScript.FindAllSubmatch(html, -1)
		if len(scripts) != 1 {
			return nil, fmt.Errorf("%s: wanted one element %s, found %d", page, entryScript, len(scripts))
		}
		links, err := compile(dist, root, string(scripts[0][1]))
		if err != nil {
			return nil, err
		}
		dist[page] = &fstest.MapFile{Data: entryScript.ReplaceAllLiteral(html, []byte(links))}
	}
	return dist, nil
}

// compile adds the files of one entry point to dist and returns the HTML that loads them. Warnings are errors.
func compile(dist fstest.MapFS, root, entry string) (links string, err error) {
	result := api.Build(options(root, entry))
	if problems := append(result.Errors, result.Warnings...); len(problems) > 0 {
		return "", errors.New(strings.Join(api.FormatMessages(problems, api.FormatMessagesOptions{}), ""))
	}
	var style, preload, script string
	for _, file := range result.OutputFiles {
		name := filepath.Base(file.Path)
		isEntry, isStyle := strings.HasPrefix(name, "page-"), strings.HasSuffix(name, ".css")
		switch {
		case isEntry && isStyle:
			style = fmt.Sprintf("<link rel=\"stylesheet\" href=%q>\n", name)
		case isEntry:
			script = fmt.Sprintf("<script type=\"module\" src=%q></script>", name)
		case strings.HasPrefix(name, "chunk-") && !isStyle: // shared code, which the browser would otherwise discover one round trip later
			preload += fmt.Sprintf("<link rel=\"modulepreload\" href=%q>\n", name)
		case isStyle:
			continue // the page's style sheet includes those of its lazy chunks
		}
		dist[name] = &fstest.MapFile{Data: file.Contents}
	}
	return style + preload + script, nil
}

func options(root, entry string) api.BuildOptions {
	return api.BuildOptions{
		AbsWorkingDir:     root,
		EntryPoints:       []string{filepath.Join("src", entry)},
		NodePaths:         []string{filepath.Join(root, "third_party")},
		Outdir:            "dist",
		EntryNames:        "page-[name]-[hash]",
		ChunkNames:        "[name]-[hash]",
		AssetNames:        "[name]-[hash]",
		Bundle:            true,
		Splitting:         true,
		Format:            api.FormatESModule,
		Target:            api.ES2022,
		TsconfigRaw:       "{}", // tsconfig.json is for the type checker only
		JSX:               api.JSXAutomatic,
		JSXImportSource:   "preact",
		Loader:            map[string]api.Loader{".woff2": api.LoaderFile, ".svg": api.LoaderDataURL},
		MinifyWhitespace:  true,
		MinifyIdentifiers: true,
		MinifySyntax:      true,
		LegalComments:     api.LegalCommentsEndOfFile,
	}
}
