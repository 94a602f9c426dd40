/* SPDX-License-Identifier: GPL-3.0-or-later */
import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { App } from './App'
import { ErrorBoundary } from './components/ErrorBoundary'
import { createServices, ServicesContext } from './context'
import './styles.css'

const root = document.getElementById('root')
if (root === null) throw new Error('The page has no element with the id "root".')

// The image's nginx writes REACT_APP_API_URL into the page.
const served = document.querySelector<HTMLMetaElement>('meta[name="api-url"]')?.content ?? ''
const apiUrl = served === '' ? (import.meta.env.VITE_API_URL ?? '') : served

createRoot(root).render(
  <StrictMode>
    <ServicesContext value={createServices(apiUrl)}>
      <ErrorBoundary what="The dashboard">
        <App />
      </ErrorBoundary>
    </ServicesContext>
  </StrictMode>,
)
