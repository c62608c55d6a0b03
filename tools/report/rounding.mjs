// Rounds the coordinates of an SVG.

// Not in a path's "1.25.5", which is two numbers.
const longNumber = /(?<![.\d])\d+\.\d{2,}(e-\d+)?(?![.\d])/g;

/**
 * Rounds each number to a tenth of a pixel. The small offset keeps a tie from depending on the last
 * digits of Math's functions, which differ between versions of Node.
 * @param {string} text
 */
export const rounded = (text) =>
  text.replace(longNumber, (number) => `${Math.round(Number(number) * 10 + 1e-6) / 10}`);
