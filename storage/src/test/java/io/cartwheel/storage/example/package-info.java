/**
 * An engine as somebody else would write it, by docs/internals/storage-engine.md: {@code notebook}
 * keeps everything in one file. It is in no release.
 */
package io.cartwheel.storage.example;
