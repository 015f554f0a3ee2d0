export { modules } from './modules.ts';
export { createServices } from './services.ts';
export { WebServer } from './web-server.ts';
