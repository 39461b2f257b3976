// Copyright 2026 The Ferrite Authors
// SPDX-License-Identifier: Apache-2.0

// xterm.js creates <style> elements and style attributes, which the content security policy blocks. Importing this module gives
// the elements the page's nonce and sets the attributes through the CSSOM, so the policy needs no 'unsafe-inline'.

const nonce = document.querySelector<HTMLMetaElement>("meta[name=csp-nonce]")!.content;
const createElement = document.createElement.bind(document);

function setAttribute(this: HTMLElement, name: string, value: string) {
  if (name === "style") this.style.cssText = value;
  else Element.prototype.setAttribute.call(this, name, value);
}

document.createElement = (tag: string, options?: ElementCreationOptions) => {
  const element = createElement(tag, options);
  if (tag === "style") element.nonce = nonce;
  if (tag === "span") element.setAttribute = setAttribute;
  return element;
};

export {};
