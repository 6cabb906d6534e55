/**
 * How results are shown: a page of Markdown, its tables, and its plots. Begin with {@link
 * io.cartwheel.conformance.bench.report.Report}.
 */
package io.cartwheel.conformance.bench.report;
