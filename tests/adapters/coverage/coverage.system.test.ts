import { serverCompliance } from './compliance.ts';

serverCompliance('Node.js', () => ({ extension: 'js', command: [process.execPath, 'main.js'] }));
serverCompliance('Python', () => ({ extension: 'py', command: ['python3', 'app.py'] }));
