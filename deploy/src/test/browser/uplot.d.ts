// The node serves uplot.js from a WebJar. The npm package of the same version has its types.
import uPlot from "uplot";

export default uPlot;
