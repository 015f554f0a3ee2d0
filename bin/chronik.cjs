#!/usr/bin/env node
// The command `chronik` as npm installs it, also where there is no shell.
require('./portable.cjs')('cli', 'chronik');
